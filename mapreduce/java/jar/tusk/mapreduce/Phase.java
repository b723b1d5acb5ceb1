package tusk.mapreduce;

import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.mapreduce.JobID;
import org.apache.hadoop.mapreduce.TaskType;
import org.apache.hadoop.security.Credentials;

/** What the client tells a task's JVM about the map or reduce phase of a job. */
final class Phase {
  final JobID job;
  final TaskType type;
  final Path folder; // The job's staging folder.
  final String user;
  final Credentials credentials;

  Phase(JobID job, TaskType type, Path folder, String user, Credentials credentials) {
    this.job = job;
    this.type = type;
    this.folder = folder;
    this.user = user;
    this.credentials = credentials;
  }

  static Phase read(byte[] bytes) throws IOException {
    DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes));
    JobID job = JobID.forName(in.readUTF());
    TaskType type = TaskType.valueOf(in.readUTF());
    Path folder = new Path(in.readUTF());
    String user = in.readUTF();
    Credentials credentials = new Credentials();
    credentials.readFields(in);
    return new Phase(job, type, folder, user, credentials);
  }

  void writeTo(OutputStream stream) throws IOException {
    DataOutputStream out = new DataOutputStream(stream);
    out.writeUTF(job.toString());
    out.writeUTF(type.name());
    out.writeUTF(folder.toString());
    out.writeUTF(user);
    credentials.write(out);
  }
}
