// Formats the stock NameNode's folder and writes an image with the names of bench/namenode/make_namespace.cc:
// 100 files in each directory, each with one block.
//
//   MakeNamespace FILES
//
// It is in the NameNode's package because the constructors of inodes are not public.
package org.apache.hadoop.hdfs.server.namenode;

import java.nio.charset.StandardCharsets;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.permission.FsPermission;
import org.apache.hadoop.fs.permission.PermissionStatus;
import org.apache.hadoop.hdfs.HdfsConfiguration;
import org.apache.hadoop.hdfs.protocol.Block;
import org.apache.hadoop.hdfs.server.blockmanagement.BlockInfo;
import org.apache.hadoop.hdfs.server.blockmanagement.BlockInfoContiguous;
import org.apache.hadoop.hdfs.server.common.HdfsServerConstants.NamenodeRole;

public final class MakeNamespace {
  static final long FIRST_BLOCK = 1L << 30;
  static final short REPLICATION = 3;

  static byte[] name(char kind, int number) {
    return String.format("%c%011d", kind, number).getBytes(StandardCharsets.UTF_8);
  }

  public static void main(String[] args) throws Exception {
    Configuration conf = new HdfsConfiguration();
    NameNode.initMetrics(conf, NamenodeRole.NAMENODE);
    NameNode.format(conf);
    FSNamesystem namesystem = FSNamesystem.loadFromDisk(conf);
    FSDirectory tree = namesystem.getFSDirectory();
    PermissionStatus owner = new PermissionStatus("bench", "bench", FsPermission.getDirDefault());
    INodeDirectory directory = null;
    namesystem.writeLock();
    for (int i = 0; i < Integer.parseInt(args[0]); i++) {
      if (i % 100 == 0) {
        directory = new INodeDirectory(tree.allocateNewInodeId(), name('d', i / 100), owner, 1);
        tree.getRoot().addChild(directory);
        tree.addToInodeMap(directory);
      }
      BlockInfo[] blocks = {new BlockInfoContiguous(new Block(FIRST_BLOCK + i, 1 << 20, 1000), REPLICATION)};
      INodeFile file =
          new INodeFile(tree.allocateNewInodeId(), name('f', i), owner, 1, 1, blocks, REPLICATION, 128 << 20);
      directory.addChild(file);
      tree.addToInodeMap(file);
    }
    namesystem.getFSImage().saveNamespace(namesystem);
    System.exit(0);
  }
}
