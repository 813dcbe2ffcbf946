// The `import` command. What the import dialog would ask becomes an error that names a flag.
import { randomUUID } from 'node:crypto'
import { refused, toFailure } from '../../../base/failures.ts'
import { textLines } from '../../../base/files/text-file.ts'
import { type Failure, FailureError, type RejectionCode } from '../../../contract/failure.ts'
import { otherEncodings } from '../../../contract/text-encodings.ts'
import type { TransferProgress } from '../../../contract/views/transfer.ts'
import { formatQuotedList } from '../../../shared/text/lists.ts'
import { formatCount, formatDuration, plural } from '../../../shared/text/numbers.ts'
import { withoutControls } from '../../../shared/text/shell-text.ts'
import { findFields, findTopicField, listUnusedColumns } from '../../../transfer/import/known-fields.ts'
import { openRecordFile } from '../../../transfer/import/open-record-file.ts'
import { type RecordFile, validateRecords } from '../../../transfer/import/record-file.ts'
import { isBundle } from '../../../transfer/slices/bundle/is-bundle.ts'
import { openClusterApi } from '../../connection/command-api.ts'
import { announceDefaultTarget } from '../../connection/command-cluster.ts'
import { NotRunningFailure } from '../../connection/control-client.ts'
import { defineCommand } from '../../shell/command.ts'
import { CommandFailure } from '../../shell/failure.ts'
import { avroJsonAdvice, isAmbiguousNotation, withNotation } from './avro-json-option.ts'
import { createTopicAdvice, listRegistryAdvice } from './produce-output.ts'
import { chooseProgressIntervalMs, previewRowsMax } from './copy-output.ts'
import {
  type FileImportRequest,
  type ImportCommandContext,
  importOptions,
  parseImportRequest,
  listChosenFields,
  suggestHeaderRow,
  withChosenFields,
  withNamedHeader,
  withPipedFormat,
} from './import-options.ts'
import { spoolIfPiped } from './import-spool.ts'
import { runStoppable } from './stoppable-run.ts'

export const importCommand = defineCommand({
  summary: 'Produces the records of a JSON, CSV or text file, after checking all of them. The file - is standard input.',
  options: importOptions,
  settlesWork: ({ given }) => !given['dry-run'],
  examples: ['orders.jsonl --topic orders', 'orders.csv --topic orders --key-field id --dry-run'],
  async run(context) {
    const { given, io } = context
    try {
      const request = await readRequest(context)
      const file = await openRecordFile(request)
      await rejectLostData(context, file)
      const cluster = await openClusterApi(context, [request.topic])
      if (cluster.isDefault) announceDefaultTarget(context)
      await withNotation(context, isAvroJson => {
        const command = { ...context, cluster, file, request: { ...request, reading: { ...request.reading, isAvroJson } } }
        return given['dry-run'] ? printPreview(command) : runImport(command)
      })
    } catch (error) {
      if (isAmbiguousNotation(error)) throw reject(context, `${error.failure.message}.`, [avroJsonAdvice])
      if (io.signal.aborted && toFailure(error).code === 'CANCELLED') throw new CommandFailure(describeStop(undefined))
      if (!(error instanceof FailureError) || error.failure.code === 'READ_ONLY') throw error
      const { message, hint, reason, invalidBytes } = error.failure
      if (reason === 'TARGET_TOPIC_MISSING') throw new CommandFailure(message, undefined, [createTopicAdvice])
      if (invalidBytes !== undefined) throw new CommandFailure(message, undefined, [charsetAdvice])
      throw new CommandFailure(message, undefined, hint === undefined ? [] : [hint])
    }
  },
})

interface OpenImport extends ImportCommandContext {
  readonly cluster: Awaited<ReturnType<typeof openClusterApi>>
  readonly file: RecordFile
  readonly request: FileImportRequest
}

const charsetAdvice = `Save the file as UTF-8, or name its encoding with --charset: ${otherEncodings.join(', ')}.`

async function readRequest(context: ImportCommandContext): Promise<FileImportRequest> {
  const parsed = parseImportRequest(context)
  const path = await spoolIfPiped(context, parsed.path)
  if (isBundle(path))
    throw new CommandFailure(
      `${path === parsed.path ? path : 'the input'} is an archive: unpack it, or use brokerbench open if it is a bundle`,
    )
  const request = path === parsed.path ? parsed : await withPipedFormat(context, { ...parsed, path })
  return await withChosenFields(context, await withNamedHeader(context, request))
}

const reject = ({ given }: ImportCommandContext, reason: string, hints: readonly string[]): CommandFailure =>
  new CommandFailure(`${given['dry-run'] ? 'The import would be rejected' : 'Nothing was imported'}: ${reason}`, undefined, hints)

const fieldAdvice = 'Choose the value with --whole-value or --value-field, and the key with --key-field.'

/** Rejects a table whose lines or columns would be left out, or whose header might become a record. In the dialog, the preview shows that. */
async function rejectLostData(context: ImportCommandContext, file: RecordFile): Promise<void> {
  const { given } = context
  if (given['header-row'] === undefined && (await skipsLines(file)))
    throw reject(context, `line ${file.firstRowLine} has more cells than the lines above it, which would be skipped.`, [
      'Quote text that contains a separator, and give each column a name.',
      `If line ${file.firstRowLine} has the column names, add --header-row yes.`,
    ])
  // Whoever names a field such as “column 1” knows that the table has no header.
  if (file.isFirstRowAmbiguous === true && listChosenFields(given).length === 0)
    throw reject(context, `line ${file.firstRowLine} could be the column names or a record.`, [
      'Add --header-row yes if it has the column names, or --header-row no if it is a record.',
    ])
  const dropped = given['value-field'] === undefined && file.unclear() === null ? listDroppedFields(context, file) : []
  if (dropped.length > 0) throw reject(context, `${formatQuotedList(dropped)} would be left out.`, [fieldAdvice])
}

/** What is above the widest of a table's first rows counts as a title, so a stray separator would lose records. */
async function skipsLines({ file, firstRowLine }: RecordFile): Promise<boolean> {
  if (firstRowLine === undefined) return false
  for await (const { text, number } of textLines(file)) {
    if (number >= firstRowLine) break
    if (!/^\s*$|^"?sep=/i.test(text)) return true
  }
  return false
}

function listDroppedFields({ given }: ImportCommandContext, { names, firstRowLine, reading: { fields } }: RecordFile): string[] {
  if (typeof fields?.value !== 'object') return []
  const topicField = given['source-topic'] === undefined ? undefined : findTopicField(names, fields)
  const usedNames = new Set([fields.key, fields.headers, fields.partition, fields.timestamp, topicField])
  const unused = firstRowLine === undefined ? (findFields(names)?.unknown ?? []) : listUnusedColumns(names)
  // A column without a name usually comes from a trailing separator.
  return unused.filter(name => !usedNames.has(name) && !/^column \d+$/.test(name))
}

const skipAdvice = 'Add --skip-refused to leave such records out.'
const poisonAdvice =
  'Add --no-encode to write the file’s text or bytes, which consumers may not be able to read, or --skip-refused to leave such records out.'
const timeAdvice = 'Add --new-times to use the current time, or --skip-refused to leave such records out.'

const flagAdvice: Readonly<Partial<Record<RejectionCode, string>>> = {
  poison: poisonAdvice,
  'format-guess': 'Add --no-encode to write the file’s text or bytes, which consumers may not be able to read.',
  'foreign-schema-id': poisonAdvice,
  'line-schema': skipAdvice,
  retention: timeAdvice,
  timestamp: timeAdvice,
  'missing-key': 'Choose the key with --key-field, or add --skip-refused to leave such records out.',
  'too-large': skipAdvice,
  'no-such-partition': 'Without --keep-partitions and --partition-field, the records are partitioned by key.',
  'unknown-partitioner':
    'Add --partitioner murmur2 to hash keys as Java does, or --keep-partitions if the topic has all of the file’s partitions.',
}

/** Adds the flags that resolve a failure from before the first record. */
async function explainRejection(context: OpenImport, failure: Failure): Promise<Error> {
  const { cluster, file } = context
  const { code, message, hint, reason, rejection } = failure
  if (reason === 'AMBIGUOUS_NOTATION') return new FailureError(failure)
  if (reason === 'SOURCE_TOPIC_REQUIRED') return reject(context, `${message}.`, ['Choose a topic with --source-topic.'])
  if (reason === 'MIXED_COLUMN')
    return reject(
      context,
      `${message}.`,
      [
        ...suggestHeaderRow(context.given, file),
        hint ?? [],
        'To import such columns as text without editing the file, add --mixed-as-text.',
      ].flat(),
    )
  if (reason === 'SCHEMAS_UNAVAILABLE') {
    const advice = cluster.hasRegistry
      ? `register the subject ${context.given.topic}-value`
      : 'name its schema registry with --registry'
    return new CommandFailure(`--encode ${message}: ${advice}`)
  }
  if (reason === 'AMBIGUOUS_FILE') {
    // The findings are complete only after the file has been read.
    await validateRecords(file)
    const { totalRowLine, apostropheLine } = file.findings()
    return reject(context, `${message}.`, [
      fieldAdvice,
      ...(totalRowLine === null ? [] : ['Choose what the last row is with --total-row.']),
      ...(apostropheLine === null ? [] : ['Keep or remove the apostrophes with --apostrophes.']),
    ])
  }
  if (rejection === undefined && (code !== 'BAD_INPUT' || failure.invalidBytes !== undefined)) return new FailureError(failure)
  return reject(
    context,
    `${message}.`,
    [listRegistryAdvice(failure, cluster), hint ?? [], (rejection && flagAdvice[rejection.code]) ?? []].flat(),
  )
}

async function printPreview(context: OpenImport): Promise<void> {
  const { given, io, cluster, request } = context
  const preview = await cluster.call('transfer.preview', { ...request, readsAll: true })
  const { warnings, notes = [], partitioning, unclear, failure } = preview
  if (unclear !== null) throw await explainRejection(context, { code: 'BAD_INPUT', reason: 'AMBIGUOUS_FILE', message: unclear })
  if (failure !== undefined) throw await explainRejection(context, failure)
  const lines = [
    `Would import ${plural(preview.counts.records, 'record')} into ${given.topic}.`,
    ...[warnings, notes, partitioning?.note ?? []].flat().map(note => `Note: ${note}`),
    ...preview.rows
      .slice(0, previewRowsMax)
      .map(
        ({ line, partition, key, value }) =>
          `line ${line} -> ${partition ?? 'any'}  ${key?.text ?? 'null'}  ${value?.text ?? 'null'}`,
      ),
  ]
  await io.write(
    `${given.json ? JSON.stringify({ ...preview, modifiedMs: undefined, targetId: undefined }) : lines.map(withoutControls).join('\n')}\n`,
  )
}

async function runImport(context: OpenImport): Promise<void> {
  const { given, io, cluster, request } = context
  let last: TransferProgress | undefined
  let printedAtMs = 0
  const onItem = (progress: TransferProgress) => {
    const { records, recordsTotal, tookMs, done, retentionNote } = progress
    if (retentionNote !== undefined && last?.retentionNote === undefined) io.printError(`Note: ${retentionNote}`)
    last = progress
    if (done || tookMs - printedAtMs < chooseProgressIntervalMs(io)) return
    printedAtMs = tookMs
    io.printError(
      recordsTotal === null ? 'Checking the file…' : `${formatCount(records)} of ${plural(recordsTotal, 'record')} imported`,
    )
  }
  const run = randomUUID()
  await runStoppable(
    io.signal,
    signal => cluster.run('transfer.import', { ...request, run }, { signal, onItem }),
    signal => cluster.call('transfer.stopImport', { run }, { signal }),
  ).catch(async (error: unknown) => {
    if (error instanceof NotRunningFailure)
      throw refused(
        'the app stopped before the import was complete',
        'Some records may already have been written: check the topic.',
      )
    throw error instanceof FailureError && last?.position === undefined ? await explainRejection(context, error.failure) : error
  })
  if (last?.done !== true) throw new CommandFailure(describeStop(last))
  const { records, tookMs, notes = [], retentionNote } = last
  for (const note of notes) if (note !== retentionNote) io.printError(`Note: ${withoutControls(note)}`)
  const summary = `Imported ${plural(records, 'record')} into ${given.topic} in ${formatDuration(tookMs)}.`
  await io.write(`${given.json ? JSON.stringify({ records, notes }) : summary}\n`)
}

function describeStop(last: TransferProgress | undefined): string {
  if (last?.position === undefined) return 'Stopped. Nothing was imported.'
  const isExact = last.position.partitions.every(it => it.unsureAfter === null)
  return `Stopped after importing ${isExact ? '' : 'at least '}${plural(last.records, 'record')}.`
}
