"""How a program's jobs are doing, for another thread to look at. The figures are up to a tenth of a second old."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

if TYPE_CHECKING:
    from tusk._driver.jobs import Jobs


class SparkJobInfo(NamedTuple):
    jobId: int
    stageIds: list[int]
    status: str


class SparkStageInfo(NamedTuple):
    stageId: int
    currentAttemptId: int
    name: str
    numTasks: int
    numActiveTasks: int
    numCompletedTasks: int
    numFailedTasks: int


class StatusTracker:
    def __init__(self, jobs: Jobs) -> None:
        self._jobs = jobs

    def getJobIdsForGroup(self, jobGroup: str | None = None) -> list[int]:
        return [job.number for job in self._jobs.known() if job.group == jobGroup]

    def getActiveJobsIds(self) -> list[int]:
        return sorted(job.number for job in self._jobs.running())

    def getActiveStageIds(self) -> list[int]:
        return sorted({stage.stageId for job in self._jobs.running() for stage in job.stages if stage.numActiveTasks})

    def getJobInfo(self, jobId: int) -> SparkJobInfo | None:
        for job in self._jobs.known():
            if job.number == jobId:
                return SparkJobInfo(jobId, [stage.stageId for stage in job.stages], job.status)
        return None

    def getStageInfo(self, stageId: int) -> SparkStageInfo | None:
        return next((stage for job in self._jobs.known() for stage in job.stages if stage.stageId == stageId), None)
