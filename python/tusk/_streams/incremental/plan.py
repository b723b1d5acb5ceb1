"""A streaming DataFrame as one query runs it."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

from tusk._streams.interfaces import Batch, Stream
from tusk._tables.analysis.frames import Frame
from tusk._tables.errors import refusal
from tusk._tables.plan import nodes
from tusk._tables.plan.sources import Memory
from tusk._tables.session import Session


class IncrementalPlan:
    def __init__(self, session: Session, frame: Frame, output_mode: str) -> None:
        self._frame = frame
        streaming = [node for node in nodes.all_nodes(frame.node) if node.is_streaming]
        if any(isinstance(node, (nodes.Aggregate, nodes.Limit)) for node in streaming):
            raise refusal("A stream with state")
        sources: list[Any] = [node.source for node in reversed(streaming) if isinstance(node, nodes.Scan)]
        self.streams: list[Stream] = list(dict.fromkeys(sources))
        self.next_watermark_ms = 0
        self.input_rows: list[int | None] = [None] * len(self.streams)

    def open(self, folder: str, committed: Any) -> None:
        pass

    def run(self, batch: Batch, inputs: Sequence[nodes.Source | None]) -> Frame:
        sources = dict(zip(self.streams, inputs))

        def bound(node: nodes.Node) -> nodes.Node:
            if not node.is_streaming:
                return node
            if isinstance(node, nodes.Scan):
                source = sources[node.source] or Memory(None, node.source.schema)
                return nodes.Scan(source, node.outputs, node.position, node.partition, node.file)
            return node.with_children(*map(bound, node.children))

        self.next_watermark_ms = batch.watermark_ms
        return Frame(bound(self._frame.node), self._frame.fields)

    def commit(self, batch: Batch) -> Any:
        return []

    def clean_up(self) -> None:
        pass

    def needs_batch(self, previous_watermark_ms: int, watermark_ms: int) -> bool:
        return False

    def progress(self) -> dict[str, Any]:
        return {"eventTime": {}, "stateOperators": []}

    def close(self) -> None:
        pass
