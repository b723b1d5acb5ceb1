import java.io.File;
import org.apache.avro.Schema;
import org.apache.avro.file.CodecFactory;
import org.apache.avro.file.DataFileWriter;
import org.apache.avro.generic.GenericDatumReader;
import org.apache.avro.generic.GenericDatumWriter;
import org.apache.avro.io.DecoderFactory;

/** Writes records with every Avro type into DIR/CODEC.avro: AvroFiles DIR CODEC... */
public class AvroFiles {
  static final String SCHEMA = "{'type':'record','name':'R','namespace':'n','fields':["
      + "{'name':'s','type':'string'},{'name':'b','type':'bytes'},{'name':'t','type':'boolean'},"
      + "{'name':'d','type':{'type':'array','items':'double'}},{'name':'m','type':{'type':'map','values':'float'}},"
      + "{'name':'day','type':{'type':'int','logicalType':'date'}},{'name':'u','type':{'type':'array','items':"
      + "['null','long',{'type':'enum','name':'o.E','symbols':['X','Y']},{'type':'fixed','name':'F','size':2},"
      + "{'type':'array','items':'null'},'R']}}]}";
  static final String RECORD = "{'s':'\\u0022\\\\/\\n\\u0001\\u007f\\u00e4\\u20ac\\ud83d\\ude00','b':'\\u0000\\u00ff','t':true,"
      + "'d':[0.1,-0.0,1e7,1.5e-9,1e999],'m':{'k':0.1},'day':%d,'u':[null,{'long':-9223372036854775808},{'o.E':'Y'},"
      + "{'n.F':'ab'},{'array':[null]},{'n.R':{'s':'','b':'','t':false,'d':[],'m':{},'day':0,'u':[]}}]}";

  public static void main(String[] words) throws Exception {
    Schema schema = new Schema.Parser().parse(SCHEMA.replace('\'', '"'));
    for (int i = 1; i < words.length; i++) {
      try (DataFileWriter<Object> writer = new DataFileWriter<>(new GenericDatumWriter<>(schema))) {
        writer.setCodec(CodecFactory.fromString(words[i])).setSyncInterval(2000);
        writer.create(schema, new File(words[0], words[i] + ".avro"));
        for (int day = -50; day < 50; day++) {
          String json = String.format(RECORD, day).replace('\'', '"');
          writer.append(new GenericDatumReader<>(schema).read(null, DecoderFactory.get().jsonDecoder(schema, json)));
        }
      }
    }
  }
}
