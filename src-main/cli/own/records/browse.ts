import { type BrowsedRecord, decodeFailures, formatRecord, formatValue, browseRecords } from './browse-records.ts'
import type { BrowsedView } from './browse-view.ts'
import { findBrowseRegistry } from '../../connection/command-registry.ts'
import { commandDecoders, describeHint, schemaOptions } from './command-decoding.ts'
import { command, type CommandContext } from '../../shell/command.ts'
import { UsageFailure } from '../../shell/failure.ts'
import { flag, text } from '../../shell/options.ts'
import { OutputBuffer } from '../../shell/output-buffer.ts'
import { createProgressPrinter } from '../../shell/progress.ts'
import { formatCount, plural } from '../../../shared/text/numbers.ts'
import { parseSelection, parseTopic, parseTopics, selectDecoding, selectionOptions } from './selection-options.ts'
import type { Decoding } from '../../../formats/decoders/decoding.ts'
import { UncommittedRecords } from '../../../records/reading/uncommitted-records.ts'
import { withoutControls } from '../../../shared/text/shell-text.ts'

const newestDefault = 20

const options = {
  ...selectionOptions,
  newest: {
    ...selectionOptions.newest,
    help: `the newest matching records, by time; ${newestDefault} without --from or --offsets`,
  },
  ...schemaOptions,
  view: text('NAME', 'a view saved in the app, with its columns and order; other options override it'),
  values: flag('print only the decoded values, one per line, such as for jq'),
}

type Context = CommandContext<typeof options>

export const browse = command({
  summary: 'Prints decoded records: the newest ones, or a range of times or offsets, optionally filtered.',
  options,
  examples: [
    'orders',
    "orders --from -15m --query 'city:Lagos total>100'",
    'orders --from earliest --values | jq .total',
    'orders -b kafka:9092 --key C-1041',
    "--view 'Large orders' --from -1d",
  ],
  async run(context) {
    const { given, io } = context
    const saved = await openRequestedView(context)
    const { selection, isCapped } = selectRecords(context, saved)
    const { topic } = selection
    const registry = await findBrowseRegistry(context)
    const decoders = commandDecoders(given, io, registry, saved?.schemas)
    const decoding = selectDecoding(saved?.flags ?? given, decoders, { topic, client: () => client })
    const failures = decodeFailures()
    const client = await context.connect({ topics: [topic] })
    const format = (one: BrowsedRecord) =>
      given.values ? formatValue(one, decoding, failures.add) : formatRecord(one, decoding, given.json, failures.add)
    const output =
      saved === undefined ? openOutput(context, format) : await openViewOutput(context, { saved, selection, decoding }, format)
    const uncommitted = new UncommittedRecords()
    const printer = createProgressPrinter(context)
    const onProgress = (scanned: number, offsets: number) =>
      printer.report(() => `${plural(scanned, 'record')} searched, of at most ${formatCount(offsets)}`)
    const request = { client, selection, decoding, signal: io.signal, onProgress, watched: saved?.fields }
    let count = 0
    try {
      const { notes, coverage } = await browseRecords(request, async records => {
        count += records.length
        for (const { partition, record } of records) uncommitted.add(partition, record)
        await output.add(records)
        // A view prints nothing before the end, so its progress is still needed.
        if (saved === undefined) printer.postpone()
        return true
      })
      await output.finish?.()
      for (const hint of decoding.hints()) io.printError(`Note: ${describeHint(hint, 'flag')}`)
      for (const note of [...notes, ...failures.notes()]) io.printError(`Note: ${withoutControls(note)}`)
      // Standard output has one record per line and nothing else.
      if (given.json && coverage.gaps.length > 0) io.printError(JSON.stringify({ coverage }))
    } finally {
      await output.close?.()
    }
    if (!given.json) for (const note of uncommitted.notes()) io.printError(`Note: ${note}; --json marks them`)
    if (saved !== undefined && isCapped && count === newestDefault)
      io.printError(`Note: these are only the newest ${newestDefault} records of the view; add --newest COUNT or --from earliest`)
  },
})

async function openRequestedView({ given, io }: Context): Promise<BrowsedView | undefined> {
  if (given.view === undefined) return undefined
  const { openView } = await import('./browse-view.ts')
  return await openView(given.view, given, io)
}

function selectRecords(context: Context, saved: BrowsedView | undefined) {
  const { given } = context
  const viewTopic = parseTopics(context).length === 0 ? saved?.view.topic : undefined
  const topic = viewTopic ?? parseTopic(context)
  if (given.values && given.json) throw new UsageFailure('give --values or --json, not both')
  const isCapped = (given.newest ?? given.from ?? given.offsets ?? saved?.range.start) === undefined
  const parsed = parseSelection({ ...(saved?.flags ?? given), newest: isCapped ? newestDefault : given.newest }, { newestMin: 0 })
  const ofView = saved === undefined ? {} : { ...saved.range, isolation: saved.view.isolation }
  return { selection: { topic, ...parsed, ...ofView }, isCapped }
}

interface Output {
  add(records: readonly BrowsedRecord[]): Promise<void>
  finish?(): Promise<void>
  close?(): Promise<void>
}

type Format = (record: BrowsedRecord) => string | undefined

function openOutput({ io }: Context, format: Format): Output {
  const buffer = new OutputBuffer(io)
  return {
    async add(records) {
      for (const one of records) {
        const line = format(one)
        if (line !== undefined) buffer.addText(`${line}\n`)
      }
      await buffer.flush()
    },
  }
}

interface ViewSource {
  readonly saved: BrowsedView
  readonly selection: ReturnType<typeof selectRecords>['selection']
  readonly decoding: Decoding
}

/** Prints in the view's order, and its columns unless a flag asks for another format. */
async function openViewOutput(
  { given, io }: Context,
  { saved, selection, decoding }: ViewSource,
  format: Format,
): Promise<Output> {
  const { createSortedOutput, createTable } = await import('./browse-view.ts')
  const { view } = saved
  const table = view.columns === null || given.json || given.values ? undefined : createTable(view.columns, decoding)
  const startsAtNewest = (given.from ?? given.offsets ?? saved.range.start) === undefined
  const order = view.order ?? { by: 'timestamp', descending: startsAtNewest }
  const hasQuery = selection.filter !== null || selection.newest !== null
  const sorted = createSortedOutput({ order, hasQuery, decoding, io }, one =>
    table === undefined || one.record.damage !== undefined ? format(one) : table.format(one),
  )
  return {
    ...sorted,
    async finish() {
      if (table !== undefined) await io.write(`${table.header}\n`)
      await sorted.finish()
    },
  }
}
