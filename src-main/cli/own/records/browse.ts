// The `browse` command. It selects records by its options or by a view that was saved in the app, decodes them, and prints one per line.
// Notes about the result, such as decoding failures, go to standard error. `given` has the values of the options.
import { fullCoverage } from '../../../contract/coverage.ts'
import type { FollowNotes, PrintedOutcome } from '../../../contract/views/browse.ts'
import { type BrowseJob, runBrowseJob } from './browse-source.ts'
import type { BrowsedView } from './browse-view.ts'
import { type CommandApi, openClusterApi } from '../../connection/command-api.ts'
import { describeHint, schemaOptions } from './command-decoding.ts'
import { defineCommand, type CommandContext } from '../../shell/command.ts'
import { CommandFailure, UsageFailure } from '../../shell/failure.ts'
import { flag, inGroup, text } from '../../shell/options.ts'
import { adviseOnLimit, maxDownloadOptions, parsePlan } from './max-download.ts'
import { createScanProgressPrinter, type ScanProgressPrinter } from './scan-progress.ts'
import { parseOptionalTopic, parseSelection, printNotes, scanAdvice, selectionOptions } from './selection-options.ts'
import { assertAppliesToSet, parseTopicOrSet, topicSetOptions } from './topic-set-options.ts'

const newestDefault = 20
/** Hints suggest a command-line flag, and not the argument of an MCP tool. */
const hintStyle = 'flag'

const options = {
  ...selectionOptions,
  ...topicSetOptions,
  ...inGroup('range', {
    at: text('TEXT', 'the records that this text names, such as an error or orders-3@412, or else its time'),
  }),
  newest: {
    ...selectionOptions.newest,
    help: `the newest matching records, by time; ${newestDefault} without --from or --offsets`,
  },
  ...maxDownloadOptions,
  ...schemaOptions,
  view: text('NAME', 'a view saved in the app, with its columns and order; other options override it'),
  headers: flag('add the headers to each line; --json always has them'),
  values: flag('print only the decoded values, one per line, such as for jq'),
  editable: flag('print JSON lines whose value is an object, to edit with jq and pipe into produce'),
  follow: flag('then print new matches as they arrive, until Ctrl+C'),
}

type Context = CommandContext<typeof options>

export const browse = defineCommand({
  summary: 'Prints decoded records: the newest ones, or a range of times or offsets, optionally filtered.',
  options,
  onlyReads: () => true,
  examples: [
    'orders',
    "--at 'Error deserializing value for partition orders-3 at offset 412'",
    "orders --from -15m --query 'city:Lagos total>100'",
    'orders --from earliest --values | jq .total',
    `payments --key C-1041 --editable | jq '.value.currency = "EUR"' | brokerbench produce payments`,
    'orders --follow --query Lagos --headers',
    'orders -b kafka:9092 --key C-1041',
    '--all-topics --query ORD-100500 --max-download 100MB',
    "--view 'Large orders' --from -1d",
  ],
  gapAdvice: scanAdvice,
  async run(context) {
    if (context.given.at !== undefined) return await browseAt(context, context.given.at)
    const plan = planBrowse(context, await openRequestedView(context))
    await printRecords(await openClusterApi(context), context, plan)
  },
})

async function printRecords(cluster: CommandApi, context: Context, plan: BrowsePlan) {
  const progress = createScanProgressPrinter(context, {
    hasFilter: plan.selection.filter !== null,
    suggestsLimit: typeof plan.target !== 'string' && plan.selection.plan === undefined,
  })
  const job = createJob(context, plan, progress)
  const result = { hasRecords: false, coverage: fullCoverage }
  const write: BrowseJob['write'] = data => {
    result.hasRecords ||= data.length > 0
    return job.write(data)
  }
  const onPrinted: BrowseJob['onPrinted'] = outcome => {
    result.coverage = outcome.coverage
    job.onPrinted(outcome)
  }
  await runBrowseJob(cluster, { ...job, write, onPrinted }).finally(() => progress.postpone())
  return result
}

const rangeFlags = ['from', 'offsets', 'view', 'include', 'all-topics'] as const
/** A time can be combined with these, but a position cannot. */
const narrowingFlags = ['until', 'newest', 'partition', 'follow', 'query', 'text', 'regex', 'key', 'key-hex', 'filter'] as const

async function browseAt(context: Context, text: string): Promise<void> {
  const { assertOnlyAt, readEachPosition, resolveSeekTarget } = await import('./seek-option.ts')
  const { formatSeekPosition } = await import('../../../shared/seek/seek-target.ts')
  const { given } = context
  const pickFlags = (names: readonly (keyof typeof given)[]) => Object.fromEntries(names.map(name => [`--${name}`, given[name]]))
  assertOnlyAt(pickFlags(rangeFlags), '--at')
  const topic = parseOptionalTopic(context)
  const cluster = await openClusterApi(context)
  const target = await resolveSeekTarget(cluster, { text, topic, onNote: printNotes(context.io) })
  if ('time' in target) {
    const fromTime = { ...context, rest: [target.time.topic], given: { ...given, topic: [], from: target.time.text } }
    await printRecords(cluster, fromTime, planBrowse(fromTime, undefined))
    return
  }
  assertOnlyAt(pickFlags(narrowingFlags), 'a position in --at')
  const [failure, ...others] = await readEachPosition(cluster, target, async position => {
    const { partition, offset, untilOffset = offset + 1 } = position
    // The printed lines don't name their topic.
    if (topic === undefined) context.io.printError(`Note: reading ${formatSeekPosition(position)}`)
    const selection = {
      topic: [],
      offsets: `${offset}..${untilOffset - 1}`,
      partition: partition === null ? [] : [String(partition)],
    }
    const narrowed = { ...context, rest: [position.topic], given: { ...given, ...selection } }
    return await printRecords(cluster, narrowed, planBrowse(narrowed, undefined))
  })
  if (failure !== undefined) throw new CommandFailure(failure, undefined, others)
}

function reportNotes({ given, io }: Context, { notes, coverage }: FollowNotes): void {
  for (const note of notes) io.printError(`Note: ${note}`)
  // `coverage.gaps` are the parts that could not be searched. They go to standard error, since standard output is only for records.
  if (given.json && coverage.gaps.length > 0) io.printError(JSON.stringify({ coverage }))
}

function reportOutcome(context: Context, { savedView }: BrowsePlan, outcome: PrintedOutcome): void {
  const { given, io } = context
  for (const hint of outcome.formatHints) io.printError(`Note: ${describeHint(hint, hintStyle)}`)
  reportNotes(context, outcome)
  const advice = adviseOnLimit(outcome.plan)
  if (advice !== undefined) io.printError(`Note: ${advice}`)
  if (!given.json) for (const note of outcome.uncommittedNotes) io.printError(`Note: ${note}; --json marks them`)
  if (outcome.isCut) {
    const subject = savedView === undefined ? 'matches' : 'records of the view'
    io.printError(`Note: these are only the newest ${newestDefault} ${subject}; add --newest COUNT or --from earliest`)
  }
}

/** A range with an end leaves no new records to follow. */
function assertOpenEnded({ given }: Context, { start, untilMs, untilOffset }: Omit<BrowseJob['selection'], 'isolation'>): void {
  if (given.until !== undefined) throw new UsageFailure('give --follow or --until, not both')
  if (untilOffset !== null) throw new UsageFailure('with --follow, --offsets must have no end, as in 48000..')
  if (untilMs !== null && given.view === undefined) throw new UsageFailure('give --follow or a range with an end, not both')
  if (untilMs !== null) throw new UsageFailure('the view has an end time, so it cannot be followed; save it without one')
  if (start.kind === 'offsets' && start.offsets.some(it => it.untilOffset !== undefined))
    throw new UsageFailure('the view has end offsets, so it cannot be followed; add --from, or --offsets without an end')
}

async function openRequestedView({ given, io }: Context): Promise<BrowsedView | undefined> {
  if (given.view === undefined) return undefined
  const { openView } = await import('./browse-view.ts')
  return await openView(given.view, given, io)
}

const listStyles = (given: Context['given']) => (['editable', 'values', 'json'] as const).filter(name => given[name])

/** Decides which records to read. A topic or an option on the command line takes precedence over the saved view. */
function planBrowse(context: Context, savedView: BrowsedView | undefined) {
  const { given, io } = context
  const { topic, topics, muted } = savedView?.view ?? {}
  const target = parseTopicOrSet(context, topic ?? (topics && { ...topics, muted }))
  if (typeof target !== 'string' && target.muted !== undefined)
    io.printError(`Note: the view leaves out its muted topics: ${target.muted.join(', ')}`)
  const [style, otherStyle] = listStyles(given)
  if (otherStyle !== undefined) throw new UsageFailure(`give --${style} or --${otherStyle}, not both`)
  if (given.headers && given.values) throw new UsageFailure('give --headers or --values, not both')
  const selection = savedView?.selection ?? parseSelection(given, { newestMin: 0, onNote: printNotes(io) })
  if (typeof target !== 'string') assertAppliesToSet(selection)
  if (given.follow) assertOpenEnded(context, selection)
  const hasStart =
    savedView === undefined ? given.from !== undefined || given.offsets !== undefined : selection.start.kind !== 'newest'
  const usesDefaultLimit = given.newest === undefined && !hasStart
  // A search looks for one more match than it prints, to know whether there are more. Plain `browse TOPIC` asks only for the newest.
  const isSearch = savedView !== undefined || selection.filter !== null || selection.untilMs !== null
  const newest = usesDefaultLimit ? newestDefault + Number(isSearch) : selection.newest
  // Only JSON can mark the records of aborted and open transactions.
  const isolation = selection.isolation ?? (given.json ? 'read-uncommitted' : 'read-committed')
  const plan = parsePlan(given['max-download'])
  return { target, savedView, selection: { ...selection, newest, isolation, plan }, usesDefaultLimit }
}

type BrowsePlan = ReturnType<typeof planBrowse>

/** Prints the records as they are found, or in a view's order. A view's columns apply unless an option chooses another style. */
function choosePrintSettings(
  { given }: Context,
  { target, savedView, selection, usesDefaultLimit }: BrowsePlan,
): BrowseJob['settings'] {
  const isSet = typeof target !== 'string'
  // The newest matches are already in order.
  const orderOfSet = isSet && selection.newest === null ? { by: 'timestamp', descending: false } : undefined
  const { columns = null, clock } = savedView?.view ?? {}
  const plainStyle = listStyles(given)[0] ?? (given.headers ? 'headers' : 'text')
  const hasTable = plainStyle === 'text' && columns !== null && clock !== undefined
  return {
    style: hasTable ? { columns, timeZone: clock.timeZone, isSet } : plainStyle,
    order: savedView?.order ?? orderOfSet,
    hintedFields: savedView?.fields,
    printedMax: usesDefaultLimit ? newestDefault : undefined,
  }
}

function createJob(context: Context, plan: BrowsePlan, progress: ScanProgressPrinter): BrowseJob {
  const { given, io } = context
  const { target, savedView, selection } = plan
  // Without a filter, the newest records are found at once, whatever the size of their topics.
  const mayBeLong = selection.filter !== null || selection.newest === null
  return {
    target,
    selection,
    settings: choosePrintSettings(context, plan),
    decoders: savedView?.decoders ?? given,
    decodersByTopic: new Map(
      savedView?.view.decoders?.map(it => [
        it.topic,
        { 'key-decoder': given['key-decoder'] ?? it.keyDecoder, 'value-decoder': given['value-decoder'] ?? it.valueDecoder },
      ]),
    ),
    follows: given.follow,
    onPrinted(outcome) {
      progress.postpone()
      reportOutcome(context, plan, outcome)
    },
    onNotes: notes => reportNotes(context, notes),
    async write(data) {
      // No progress line is needed while records are being printed, however long a pager blocks them.
      progress.postpone()
      await io.write(typeof data === 'string' ? Buffer.from(data) : data)
      progress.postpone()
    },
    measuresSize: progress.isShown && mayBeLong,
    onProgress: latest => progress.report(latest),
  }
}
