// The options of the `import` command, and how they become the request that the import dialog would send.
import { resolve } from 'node:path'
import { openTextFile } from '../../../base/files/text-file.ts'
import { topicName } from '../../../contract/calls/common.ts'
import { textEncodings } from '../../../contract/text-encodings.ts'
import { isTimeZone } from '../../../contract/time-zones.ts'
import type { ImportParseOptions } from '../../../contract/views/transfer.ts'
import { findLayout, headerNames, looksLikeHeader } from '../../../shared/csv/table.ts'
import { guessImportFormat } from '../../../shared/import-format.ts'
import { isJson } from '../../../shared/json/json-scanner.ts'
import { formatQuotedList } from '../../../shared/text/lists.ts'
import type { ImportJob } from '../../../transfer/import/import.ts'
import { countKnownNames } from '../../../transfer/import/known-fields.ts'
import { openRecordFile } from '../../../transfer/import/open-record-file.ts'
import type { RecordFile } from '../../../transfer/import/record-file.ts'
import { readFirstChunk } from '../../../transfer/import/table-file.ts'
import { avroJsonOption } from './avro-json-option.ts'
import { partitionerOption } from './partitioner-option.ts'
import type { CommandContext } from '../../shell/command.ts'
import { UsageFailure } from '../../shell/failure.ts'
import { flag, inGroup, oneOf, text } from '../../shell/options.ts'
import { schemaOptions } from './command-decoding.ts'
import { localTimeZone } from './selection-options.ts'

const separators = { comma: ',', semicolon: ';', tab: '\t', bar: '|' } as const

export const importOptions = {
  topic: text('TOPIC', 'the target topic, which must exist'),
  'source-topic': text('TOPIC', 'for a file of several topics: whose records to import, or * for all (default: the target)'),
  encode: flag('fail if the topic has no format to encode JSON in, such as Avro'),
  'no-encode': flag('write keys and values as the file has them, even if consumers cannot read them'),
  registry: text('URL', schemaOptions.registry.help),
  'keep-partitions': flag("keep the file's partitions, even if the topic's keys are partitioned differently"),
  'by-key': flag('partition by key, even if the file has partitions'),
  partitioner: partitionerOption,
  'new-times': flag('use the current time instead of the timestamps in the file'),
  'skip-refused': flag('skip and count records that would be rejected'),
  'dry-run': flag('check the whole file and show its first records, without writing'),
  ...inGroup('fields or columns (default: detected)', {
    'key-field': text('NAME', 'the one with the key'),
    'value-field': text('NAME', 'the one with the value'),
    'whole-value': flag('use each whole object or row as the value'),
    'headers-field': text('NAME', 'the one with the headers'),
    'partition-field': text('NAME', 'the one with the partition'),
    'timestamp-field': text('NAME', 'the one with the timestamp'),
  }),
  ...inGroup('reading the file (default: detected)', {
    format: oneOf(['jsonl', 'csv', 'raw', 'text'] as const, 'jsonl also reads a JSON array; text has one value per line'),
    charset: { ...oneOf(textEncodings, 'of a file that is not UTF-8, such as windows-1252'), placeholder: 'NAME' },
    separator: oneOf(['comma', 'semicolon', 'tab', 'bar'] as const, 'between the columns of a table'),
    'header-row': oneOf(['yes', 'no'] as const, 'whether the first row has the column names'),
    'total-row': oneOf(['record', 'leave-out'] as const, 'for a last row that looks like a total'),
    apostrophes: oneOf(['remove', 'keep'] as const, "for cells such as '=1+1"),
    'mixed-as-text': flag('for columns with both numbers and text, such as 12 and 12a'),
    'avro-json': avroJsonOption,
    'date-order': oneOf(['day-first', 'month-first'] as const, 'for dates such as 03/04/2026'),
    'time-zone': text('ZONE', 'for times without a zone (default: the local one)'),
  }),
}

export type ImportCommandContext = CommandContext<typeof importOptions>
export type FileImportRequest = ImportJob['request'] & { readonly reading: ImportParseOptions; readonly timeZone: string }

export function parseImportRequest({ given, rest }: ImportCommandContext): FileImportRequest {
  const [file, ...extraArguments] = rest
  const { topic, 'time-zone': timeZone = localTimeZone() } = given
  if (file === undefined || extraArguments.length > 0 || topic === undefined)
    throw new UsageFailure('name one file and its topic, as in: import orders.csv --topic orders')
  if (!topicName.safeParse(topic).success) throw new UsageFailure(`${JSON.stringify(topic)} is not a valid topic name`)
  if (!isTimeZone(timeZone)) throw new UsageFailure(`--time-zone must be a zone such as Europe/Berlin, not ${timeZone}`)
  if (given.encode && given['no-encode']) throw new UsageFailure('--encode and --no-encode cannot be combined')
  if (given['keep-partitions'] && given['by-key']) throw new UsageFailure('--keep-partitions and --by-key cannot be combined')
  if (given['whole-value'] && given['value-field'] !== undefined)
    throw new UsageFailure('--whole-value and --value-field cannot be combined')
  const namesPartitions = given['keep-partitions'] || given['partition-field'] !== undefined
  return {
    connection: given.connection ?? 'local',
    topic,
    path: resolve(file),
    format: given.format ?? guessImportFormat(file),
    keepPartition: given['by-key'] ? false : namesPartitions || undefined,
    partitioner: given.partitioner ?? 'auto',
    keepTimestamp: !given['new-times'],
    encode: !given['no-encode'],
    requiresFormat: given.encode,
    skipsRefused: given['skip-refused'],
    sourceTopic: given['source-topic'] === '*' ? null : given['source-topic'],
    timeZone,
    reading: {
      encoding: given.charset ?? null,
      separator: given.separator === undefined ? null : separators[given.separator],
      hasNames: given['header-row'] === undefined ? null : given['header-row'] === 'yes',
      fields: null,
      dateOrder: given['date-order'] ?? null,
      timeZone,
      apostrophes: given.apostrophes ?? null,
      totalRow: given['total-row'] ?? null,
      mixedAsText: given['mixed-as-text'],
    },
  }
}

const fieldOptions = ['key-field', 'value-field', 'headers-field', 'partition-field', 'timestamp-field'] as const
const wholeValue = { key: null, value: 'whole', headers: null, partition: null, timestamp: null } as const

export const listChosenFields = (given: ImportCommandContext['given']): string[] =>
  fieldOptions.flatMap(option => given[option] ?? [])

/** Reads the start of the input as a table. */
async function readFirstRow({ path, reading }: FileImportRequest) {
  const start = await readFirstChunk(await openTextFile(path, { encoding: reading.encoding ?? undefined }))
  const { head } = findLayout(start, countKnownNames, reading.separator ?? undefined)
  return { start, head, names: head === null ? [] : headerNames(head) }
}

/** A pipe has no extension, so it is a table if it starts with column names instead of JSON. */
export async function withPipedFormat({ given }: ImportCommandContext, request: FileImportRequest): Promise<FileImportRequest> {
  if (given.format !== undefined || request.format !== 'jsonl') return request
  const { start, head, names } = await readFirstRow(request)
  const firstLine = /\S.*/.exec(start)?.[0] ?? ''
  if (/^[{[]/.test(firstLine) || isJson(firstLine)) return request
  const hasHeader = (names.length > 1 && looksLikeHeader(head)) || listChosenFields(given).some(name => names.includes(name))
  const hasTableOption = given.separator !== undefined || given['header-row'] !== undefined
  return hasHeader || hasTableOption ? { ...request, format: 'csv' } : request
}

/** An option that names a cell of the first row proves that it is the header. Repeated names would be changed, so they need --header-row. */
export async function withNamedHeader({ given }: ImportCommandContext, request: FileImportRequest): Promise<FileImportRequest> {
  const chosenNames = listChosenFields(given)
  if (request.format !== 'csv' || request.reading.hasNames !== null || chosenNames.length === 0) return request
  const names = (await readFirstRow(request)).names.filter(name => name !== '')
  const isHeader = chosenNames.some(name => names.includes(name)) && new Set(names).size === names.length
  return isHeader ? { ...request, reading: { ...request.reading, hasNames: true } } : request
}

/** Completes the fields that the options name with the detected ones, and warns about those that are left out. */
export async function withChosenFields(
  { given, io }: ImportCommandContext,
  request: FileImportRequest,
): Promise<FileImportRequest> {
  const chosenNames = listChosenFields(given)
  if (chosenNames.length === 0 && !given['whole-value']) return request
  const file = await openRecordFile(request)
  const missingName = chosenNames.find(name => !file.names.includes(name))
  if (missingName !== undefined) {
    if (file.namesProblem !== undefined) throw file.namesProblem
    if (request.format === 'text')
      throw new UsageFailure(
        `the file is read as plain lines, which have no field “${missingName}”: add --format csv or --format jsonl`,
      )
    if (file.file.sizeBytes === 0) throw new UsageFailure(`the file is empty, so it has no field or column “${missingName}”`)
    const found = file.names.length === 0 ? 'none' : formatQuotedList(file.names)
    const problem = `the file has no field or column “${missingName}”: it has ${found}`
    throw new UsageFailure([problem, ...suggestHeaderRow(given, file)].join('. '))
  }
  if (request.format === 'text' && given.format === undefined)
    throw new UsageFailure(
      'the file is read as plain lines, which have no fields: add --format csv, or --format text to keep that',
    )
  const detected = file.reading.fields ?? wholeValue
  const defaults = given['whole-value'] && detected.value !== 'whole' ? wholeValue : detected
  const valueField = given['value-field']
  // Naming the key does not confirm a guess about the value that would drop data.
  if (valueField === undefined && defaults.value !== 'whole' && file.unclear() !== null) return request
  const value = valueField === undefined ? defaults.value : { field: valueField }
  const parts = {
    key: given['key-field'] ?? defaults.key,
    headers: given['headers-field'] ?? defaults.headers,
    partition: given['partition-field'] ?? defaults.partition,
    timestamp: given['timestamp-field'] ?? defaults.timestamp,
  }
  const usedNames = new Set(typeof value === 'object' ? [value.field, ...Object.values(parts)] : file.names)
  const unusedNames = file.names.filter(name => !usedNames.has(name))
  if (unusedNames.length > 0) io.printError(`Note: Not imported: ${formatQuotedList(unusedNames)}.`)
  return { ...request, reading: { ...request.reading, fields: { ...parts, value } } }
}

/** A header with numbers or repeated names is taken for a record. */
export const suggestHeaderRow = (given: ImportCommandContext['given'], { reading, firstRowLine }: RecordFile): string[] =>
  given['header-row'] === undefined && reading.hasNames === false
    ? [`If line ${firstRowLine} has the column names, add --header-row yes.`]
    : []
