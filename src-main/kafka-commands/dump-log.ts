import { basename } from 'node:path'
import { command, type CommandContext } from './command.ts'
import { dumpIndex, isIndex } from './dump-indexes.ts'
import { dumpSegment } from './dump-segment.ts'
import { UsageFailure } from './failure.ts'
import { flag, perhapsText, text, whole } from './options.ts'
import { OutputBuffer } from './output-buffer.ts'

const options = {
  files: text('FILE,…', 'segments (.log), indexes (.index, .timeindex, .txnindex) and snapshots of a broker'),
  'print-data-log': flag('print keys and values'),
  'deep-iteration': flag('print each record, not only its batch'),
  'skip-record-metadata': flag('print of records only keys and values'),
  'offsets-decoder': flag('decode the records of __consumer_offsets'),
  'transaction-log-decoder': flag('decode the records of __transaction_state'),
  'cluster-metadata-decoder': flag('decode the records of __cluster_metadata'),
  'share-group-state-decoder': flag('decode the records of __share_group_state'),
  'remote-log-metadata-decoder': flag('decode the records of __remote_log_metadata'),
  'index-sanity-check': flag('only tell whether the size of an index is right'),
  'verify-index-only': flag('compare an index with its segment, and print nothing of it'),
  'max-bytes': whole('BYTES', 'end after so much of a segment'),
  'max-message-size': whole('BYTES', 'accepted, and makes no difference'),
  'key-decoder-class': perhapsText('CLASS', 'only the default, text'),
  'value-decoder-class': perhapsText('CLASS', 'only the default, text'),
}

export type DumpContext = CommandContext<typeof options>

export const dumpLog = command({
  summary: "Prints the files of a broker's log directory. Nothing is changed, and no broker is asked.",
  options,
  isLocal: true,
  example: '--files /var/lib/kafka/orders-0/00000000000000000000.log --print-data-log',
  async run(context) {
    const { given, io } = context
    if (given.files === undefined) throw new UsageFailure('Missing required argument "[files]"')
    for (const part of ['key', 'value'] as const) {
      const decoder = given[`${part}-decoder-class`] ?? ''
      if (decoder !== '' && !/(^|\.)(String|Default)Decoder$/.test(decoder))
        throw new UsageFailure(`the decoder ${decoder} is Java: only text is known here`)
    }
    const output = new OutputBuffer(io)
    for (const path of given.files.split(',').map(it => it.trim())) {
      output.addText(`Dumping ${path}\n`)
      if (/\.(log|checkpoint)$/.test(basename(path))) await dumpSegment(path, context, output)
      else if (isIndex(path)) await dumpIndex(path, context, output)
      else io.complain(`Ignoring unknown file ${path}`)
      await output.flush()
    }
  },
})
