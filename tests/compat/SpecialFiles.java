// SpecialFiles FILE: copies FILE to /coded/file, which is erasure-coded, and to /secret/file, in an encryption zone.
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.FileSystem;
import org.apache.hadoop.fs.Path;
import org.apache.hadoop.hdfs.DistributedFileSystem;
import org.apache.hadoop.hdfs.HdfsConfiguration;

public class SpecialFiles {
  private static final String POLICY = "XOR-2-1-1024k";

  public static void main(String[] arguments) throws Exception {
    Configuration conf = new HdfsConfiguration();
    DistributedFileSystem fs = (DistributedFileSystem) FileSystem.get(conf);
    Path source = new Path(arguments[0]);

    Path coded = new Path("/coded");
    fs.mkdirs(coded);
    fs.enableErasureCodingPolicy(POLICY);
    fs.setErasureCodingPolicy(coded, POLICY);
    fs.copyFromLocalFile(source, new Path(coded, "file"));

    Path secret = new Path("/secret");
    fs.mkdirs(secret);
    fs.createEncryptionZone(secret, "zone-key");
    fs.copyFromLocalFile(source, new Path(secret, "file"));
  }
}
