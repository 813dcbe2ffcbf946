// The `compare` command. It matches the records of two topics by their link, which is a field that identifies a record, such as its key or
// an id.
import {
  describeOccurrences,
  describeOutcome,
  groupComparedRecords,
  listComparisonDetails,
} from '../../../shared/wording/comparison-text.ts'
import { shellText } from '../../../shared/text/shell-text.ts'
import { joinLines } from '../../shell/escaped-io.ts'
import type { ComparedRecord, Comparison, ComparisonHint } from '../../../contract/views/comparison.ts'
import { targetOptions } from '../../connection/cluster-options.ts'
import { openClusterPair } from '../../connection/command-api.ts'
import { defineCommand } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { OutputClosed } from '../../../base/process/output-closed.ts'
import { flag, typedInteger, text } from '../../shell/options.ts'
import { createProgressPrinter, formatProgressPercent } from '../../shell/progress.ts'
import { schemaOptions } from './command-decoding.ts'
import { parseSelection, parseTopics, printNotes, scanAdvice, selectionOptions } from './selection-options.ts'

const options = {
  link: text('FIELD', 'the field that identifies a record in both topics: id, key or header.trace-id; default: key'),
  'to-link': text('FIELD', 'that field in the second topic, if it has another name'),
  content: flag('verify a mirror: keys, values and headers must have the same bytes'),
  settled: flag('nothing is in flight, so absent records at the end of a partition are missing too'),
  'by-count': flag('only count the records that share a link, although a loss and a duplicate then cancel out'),
  list: typedInteger('COUNT', 'how many records of each kind to list, up to 1000; default 20'),
  ...selectionOptions,
  ...targetOptions,
  ...schemaOptions,
}

const exitStatuses = { equal: 0, different: 1, incomplete: 2 } as const

export const compare = defineCommand({
  summary: 'Lists which selected records of one topic are missing, duplicated or out of order in a second topic.',
  options,
  onlyReads: () => true,
  examples: ['orders payments --link id --to-link order'],
  errorStatus: exitStatuses.incomplete,
  gapAdvice: { deleted: scanAdvice.deleted },
  usageStatus: exitStatuses.incomplete,
  async run(context) {
    // `given` has the options from the command line.
    const { given, io } = context
    const [topic, toTopic, ...extraTopics] = parseTopics(context)
    if (topic === undefined || toTopic === undefined || extraTopics.length > 0) throw new UsageFailure('name two topics')
    const selection = parseSelection(given, { onNote: printNotes(io) })
    const { source, target } = await openClusterPair(context)
    const request = {
      topic,
      ...selection,
      ...(await source.chooseDecoders(given)),
      to: { connection: target.connection, topic: toTopic, link: given['to-link'], ...(await target.chooseDecoders(given)) },
      link: given.link,
      comparesContent: given.content,
      isSettled: given.settled,
      acceptsCounts: given['by-count'],
      listMax: given.list,
    }
    const printer = createProgressPrinter(context)
    const result = await source.run('records.compare', request, {
      onItem(item) {
        if (item.state === 'running') printer.report(() => `${formatProgressPercent(item.progress)} compared`)
      },
    })
    if (result.state === 'running') throw new CommandFailure('the comparison was interrupted')
    const lines = given.json ? [JSON.stringify(result)] : formatComparison(result, given.content)
    // A closed pipe normally ends a command with status 0. Here it is ignored, because 0 would mean that the topics are equal.
    await io.write(joinLines(lines)).catch((error: unknown) => {
      if (!(error instanceof OutputClosed)) throw error
    })
    return exitStatuses[result.state]
  },
})

function formatComparison(result: Comparison, comparesContent: boolean): string[] {
  const hints = (result.hints ?? []).map(hint => `Hint: ${hint.message}${formatAdvice(hint, comparesContent)}`)
  const lists = groupComparedRecords(result).flatMap(({ title, records }) => ['', `${title}:`, ...records.map(formatRecord)])
  return [describeOutcome(result), ...listComparisonDetails(result), ...hints, ...lists]
}

function formatAdvice(hint: ComparisonHint, comparesContent: boolean): string {
  if (hint.kind === 'registry')
    return ` Name its schema registry with ${hint.side === 'first' ? '--registry' : '--to-registry'} URL.`
  if (hint.kind === 'repeated') return ' Name a unique field with --link, or accept equal counts with --by-count.'
  if (hint.kind !== 'link') return ''
  const toLink = hint.toLink === hint.link ? '' : ` --to-link ${shellText(hint.toLink)}`
  return ` Try --link ${shellText(hint.link)}${toLink}${comparesContent ? ' instead of --content' : ''}`
}

/** The link comes last on the line, because it is data from the record, and could otherwise be mistaken for a column. */
function formatRecord(record: ComparedRecord): string {
  const occurrences = describeOccurrences(record)
  return `  partition ${record.partition}, offset ${record.offset}${occurrences && ` (${occurrences})`}  ${record.link ?? ''}`
}
