// The `explain` command. It finds one record by its key, a query or its offset, and prints its history: when it was produced and
// replicated, and what each group did with it. With `--downstream`, it also follows the record into the topics that its consumers produce
// to.
import { formatDuration } from '../../../shared/text/numbers.ts'
import { joinLines } from '../../shell/escaped-io.ts'
import { type ActionCommand, describeAction, formatActionLines } from '../../../shared/wording/action-command.ts'
import type { Downstream } from '../../../contract/views/downstream.ts'
import type { HistoryEvent, RecordHistory } from '../../../contract/views/record-history.ts'
import { type CommandApi, openClusterApi } from '../../connection/command-api.ts'
import { ignoreUnsupportedCall } from '../../connection/control-client.ts'
import { widthOf } from '../../shell/columns.ts'
import { defineCommand } from '../../shell/command.ts'
import { flag, typedInteger, text } from '../../shell/options.ts'
import { schemaOptions } from './command-decoding.ts'
import { createEmptyResult, followIfReadable, parseExplainedRecord } from './read-history.ts'
import { parseOptionalTopic, printNotes, selectionOptions } from './selection-options.ts'
import { formatSeekPosition } from '../../../shared/seek/seek-target.ts'

const options = {
  topic: selectionOptions.topic,
  at: text('TEXT', 'the record that this text names, such as an error or orders-3@412'),
  key: text('KEY', 'the newest record with this key; with --offset, the key that the record had'),
  query: text('QUERY', "the newest record that matches this query, such as 'orderId:1042'"),
  partition: typedInteger('NUMBER', 'the partition of the record'),
  offset: typedInteger('OFFSET', 'its offset, which need not exist any more'),
  'leader-epoch': typedInteger('EPOCH', 'the record that the leader of this epoch had at the offset'),
  downstream: flag('also follows the record through the topics that its consumers produce to'),
  link: text('FIELD', 'follows this field downstream; default: the trace id, or else the key'),
  'value-decoder': selectionOptions['value-decoder'],
  'key-decoder': selectionOptions['key-decoder'],
  ...schemaOptions,
}

export const explain = defineCommand({
  summary: 'Prints what happened to a record, and what each group did with it.',
  options,
  onlyReads: () => true,
  examples: ['orders --key C-1041', 'orders --partition 0 --offset 5 --downstream', "--at 'orders-3 @ 412'"],
  async run(context) {
    // `given` holds the parsed command-line options.
    const { given, io } = context
    const givenTopic = parseOptionalTopic(context)
    const findRecord = parseExplainedRecord(givenTopic, { ...given, leaderEpoch: given['leader-epoch'] }, printNotes(context.io))
    const cluster = await openClusterApi(context, givenTopic === undefined ? [] : [givenTopic])
    const { topic, record } = await findRecord(cluster)
    const history = await cluster.call('records.explain', { topic, record, ...(await cluster.chooseDecoders(given)) })
    const followsDownstream = given.downstream || given.link !== undefined
    const downstream = followsDownstream ? await readDownstream(cluster, history, given.link) : undefined
    const command = describeAction(history.headline.action, cluster.commandArguments)
    const lines = given.json
      ? [JSON.stringify({ ...history, command, downstream })]
      : [...formatHistory(history, command), ...(downstream ? formatDownstream(downstream) : [])]
    await io.write(joinLines(lines))
  },
})

/** Only a running app knows which topics the consumers produce to. `link` is the field by which their records are matched. */
const readDownstream = (cluster: CommandApi, history: RecordHistory, link: string | undefined): Promise<Downstream> =>
  followIfReadable(history, async position => {
    const request = { topic: history.topic, ...position, link }
    const found = cluster.isExplainedByApp && (await cluster.call('trace.downstream', request).catch(ignoreUnsupportedCall))
    return found || createEmptyResult('On this cluster, it is not known which topics its consumers produce to.')
  })

/** Returns the lines of the report: a headline, the record's own events, the events of each consumer, and notes. */
export function formatHistory(history: RecordHistory, command?: ActionCommand): string[] {
  const { topic, position, row: record, headline, events, matches, stillHere } = history
  const consumers = [...history.groups, ...history.consumers]
  const timeWidth = widthOf([...events, ...consumers.flatMap(it => it.events)].map(formatTime))
  const formatEvent = (event: HistoryEvent) =>
    `  ${formatTime(event).padEnd(timeWidth)}  ${event.text}${event.memberId === null ? '' : ` Member: ${event.memberId}`}`
  const recordName = position === null ? topic : formatSeekPosition({ ...position, topic })
  const title = record?.key ? `${recordName}, key ${record.key.text}` : recordName
  const isRecordKnown = position !== null || events.length > 0
  const paragraphs = [
    [...formatHeadline(headline), ...formatActionLines(command)],
    stillHere === undefined ? [] : [`Why it is still here: ${stillHere.sentence} ${stillHere.fix}`],
    isRecordKnown ? [title, ...events.map(formatEvent)] : [],
    ...consumers.map(it => [it.summary, ...it.events.map(formatEvent)]),
    formatOlderMatches(topic, matches),
    [...(headline.caveat === undefined ? [] : [headline.caveat]), ...formatLimitations(history.basis)],
  ]
  return joinWithBlankLines(paragraphs.filter(it => it.length > 0))
}

const joinWithBlankLines = (paragraphs: readonly string[][]): string[] =>
  paragraphs.flatMap((lines, index) => (index === 0 ? lines : ['', ...lines]))

/** Says since when the clients have been observed, and what the history may therefore lack. */
function formatLimitations({ sinceMs, notes }: RecordHistory['basis']): string[] {
  return sinceMs === null ? [...notes] : [`Observed since ${new Date(sinceMs).toISOString()}.`, ...notes]
}

function formatHeadline({ main: summary, rest: details, fix }: RecordHistory['headline']): string[] {
  const lines = [`${summary} ${details}`]
  // A finding's fix has a further line for each client library.
  if (fix !== null) lines.push(...fix.text.split('\n').map((line, index) => (index === 0 ? `Fix: ${line}` : `  ${line}`)))
  if (fix?.setting) lines.push(`  ${fix.setting}`)
  return lines
}

function formatOlderMatches(topic: string, matches: RecordHistory['matches']): string[] {
  if (matches === null || matches.others.length === 0) return []
  const positions = matches.others.map(it => formatSeekPosition({ ...it, topic }))
  return [`Older matches: ${positions.join(', ')}${matches.hasMore ? ', and possibly more' : ''}`]
}

/** Prints a line for each hop from one topic through a consumer to the next, followed by the records that were found there. */
function formatDownstream({ summary, hops }: Downstream): string[] {
  const lines = hops.flatMap(({ from, consumer, topic, text, rows }) => [
    `  ${from} -> ${consumer} -> ${topic ?? '?'}: ${text}`,
    ...rows.map(
      row =>
        `    ${formatSeekPosition({ ...row, topic: topic ?? '?' })}${row.transaction === null ? '' : ` (${row.transaction})`}`,
    ),
  ])
  return ['', `Downstream: ${summary}`, ...lines]
}

/** An event may only be known to lie within a period. Only a stall lasts for its whole period. */
function formatTime({ kind, time }: HistoryEvent): string {
  if (time === null) return 'time unknown'
  const fromText = new Date(time.fromMs).toISOString()
  if (time.toMs === time.fromMs) return fromText
  const duration = formatDuration(time.toMs - time.fromMs)
  return kind === 'stuck' ? `${fromText} for ${duration}` : `${fromText} or up to ${duration} later`
}
