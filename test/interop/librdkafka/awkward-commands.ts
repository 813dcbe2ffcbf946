// How each command is run on the awkward topics, and how its result is compared with the model.
import { join } from 'node:path'
import { expect } from 'vitest'
import { atHour, firstDay, type ModelRecord, type Topic } from './awkward-topics.ts'
import { callTool, type Invocation, type Outcome, readBundleContents, runCli } from './cluster-commands.ts'
import { committedOffsets, type Warehouse } from './warehouse.ts'

interface Range {
  readonly from?: string
  readonly until?: string
  includes(timestampMs: number): boolean
}

const morning = `${firstDay} 09:00`
export const ranges = {
  everything: { includes: () => true },
  'from a time': { from: morning, includes: timestampMs => timestampMs >= atHour(9) },
  'until a date': { until: firstDay, includes: timestampMs => timestampMs < atHour(24) },
  'between two times': {
    from: morning,
    until: `${firstDay} 20:00`,
    includes: timestampMs => timestampMs >= atHour(9) && timestampMs < atHour(20),
  },
} satisfies Record<string, Range>
export type RangeName = keyof typeof ranges

export interface AwkwardCell extends Invocation {
  readonly workstation: Warehouse
  /** Unique, and usable as the name of a topic or file. */
  readonly id: string
  readonly topic: Topic
  readonly range: Range
}

/** The records of a correct result. The two lists differ only while producers are writing. */
interface Bounds {
  readonly required: readonly ModelRecord[]
  readonly allowed: readonly ModelRecord[]
}

interface Command {
  run(cell: AwkwardCell): Promise<Outcome>
  /** By default, the committed records of the cell's topic and range. */
  select?(records: readonly ModelRecord[], cell: AwkwardCell): readonly ModelRecord[]
  /** Called if the status is 0. */
  expectResult(stdout: string, bounds: Bounds, cell: AwkwardCell): unknown
  /** Whether the right status is never 0. */
  readonly findsFault?: true
}

function expectIds(actual: readonly unknown[], { required, allowed }: Bounds): void {
  const expected = allowed.filter(it => required.includes(it) || actual.includes(it.id)).map(it => it.id)
  expect(actual.map(String).toSorted()).toEqual(expected.toSorted())
}

function expectCount(actual: number, { required, allowed }: Bounds): void {
  expect(actual).toBeGreaterThanOrEqual(required.length)
  expect(actual).toBeLessThanOrEqual(allowed.length)
}

/** A value that was not decoded stands for itself, and so matches no id. */
const parseId = (value: string): unknown => (value.startsWith('{') ? (JSON.parse(value) as { id: unknown }).id : value)
const splitLines = (text: string): string[] => text.split('\n').filter(line => line !== '')

interface MarkedRecord {
  readonly value: string
  readonly transaction?: string
}

/** These outputs may include uncommitted records, if they mark them. */
const listUnmarkedIds = (records: readonly MarkedRecord[]) =>
  records.filter(it => it.transaction === undefined).map(it => parseId(it.value))

const expectValues = (stdout: string, bounds: Bounds) => expectIds(splitLines(stdout).map(parseId), bounds)

const expectExplained = (stdout: string, bounds: Bounds) =>
  expectIds([parseId(JSON.parse(stdout).row?.value?.text ?? '')], bounds)

function expectTop(stdout: string, bounds: Bounds): void {
  const { top } = JSON.parse(stdout) as { top: { value: string; count: number }[] }
  expectIds(
    top.flatMap(({ value, count }) => Array.from({ length: count }, () => value)),
    bounds,
  )
}

async function expectCopy(_stdout: string, bounds: Bounds, { workstation, id }: AwkwardCell): Promise<void> {
  const values = (await workstation.consumeLocal(id)) as { id?: string }[]
  expectIds(
    values.map(it => it.id ?? JSON.stringify(it)),
    bounds,
  )
}

function expectEqualTopics(stdout: string, bounds: Bounds): void {
  const { state, first } = JSON.parse(stdout) as { state: string; first: { records: number } }
  expect(state).toBe('equal')
  expectCount(first.records, bounds)
}

const toRangeInput = ({ range: { from, until } }: AwkwardCell) => ({ from: from ?? 'earliest', ...(until && { until }) })
const toRangeFlags = (cell: AwkwardCell) => Object.entries(toRangeInput(cell)).flatMap(([name, time]) => [`--${name}`, time])
const runOnRange = (cell: AwkwardCell, command: string, ...words: string[]) =>
  runCli(cell, command, cell.topic, ...words, ...toRangeFlags(cell))
const callOnRange = (cell: AwkwardCell, tool: string, input: object) =>
  callTool(cell, tool, { topic: cell.topic, ...toRangeInput(cell), ...input })

const selectCommitted = (records: readonly ModelRecord[], { range }: AwkwardCell) =>
  records.filter(it => ['committed', 'committing'].includes(it.state) && range.includes(it.timestampMs))
const selectLatest = (records: readonly ModelRecord[], cell: AwkwardCell) =>
  selectCommitted(records, cell).filter((record, _, all) => all.findLast(it => it.key === record.key) === record)

const statsFlags = ['--field', 'value.id', '--top', '1000', '--json']
const listLags = ({ workstation }: AwkwardCell) =>
  Object.entries(committedOffsets).map(([group, offset]) => ({ group, lag: workstation.model.mirror.length - 2 * offset }))
const listGroups = (rows: readonly { readonly group: string }[]) => rows.map(it => it.group).toSorted()
const toBundleFlags = ({ workstation, id }: AwkwardCell) => ['--out', join(workstation.home, `${id}.bundle`), '--json']

/** These take a range, and work on a topic that is growing. */
export const rangeCommands = {
  'browse --values': { run: cell => runOnRange(cell, 'browse', '--values'), expectResult: expectValues },
  'browse --json': {
    run: cell => runOnRange(cell, 'browse', '--json'),
    expectResult: (stdout, bounds) => expectIds(listUnmarkedIds(splitLines(stdout).map(line => JSON.parse(line))), bounds),
  },
  stats: { run: cell => runOnRange(cell, 'stats', ...statsFlags), expectResult: expectTop },
  copy: {
    run: cell => runOnRange(cell, 'copy', '--to-connection', 'local', '--to-topic', cell.id, '--create'),
    expectResult: expectCopy,
  },
  slice: { run: cell => runOnRange(cell, 'slice', '--as', `${cell.topic}=${cell.id}`), expectResult: expectCopy },
  'MCP read_records': {
    run: cell => callOnRange(cell, 'read_records', { count: 500 }),
    expectResult(stdout, bounds) {
      const { records, recordsLeftOut } = JSON.parse(stdout) as { records: MarkedRecord[]; recordsLeftOut?: number }
      // The growing topic can exceed the size of one response. The others are then left for a call with the cursor.
      expectIds(listUnmarkedIds(records), recordsLeftOut === undefined ? bounds : { ...bounds, required: [] })
    },
  },
  'MCP field_stats': { run: cell => callOnRange(cell, 'field_stats', { field: 'value.id', top: 1000 }), expectResult: expectTop },
} satisfies Record<string, Command>

/** These take a range of `orders`. */
export const comparingCommands = {
  compare: {
    run: cell => runOnRange(cell, 'compare', 'mirror', '--link', 'id', '--settled', '--json'),
    expectResult: expectEqualTopics,
  },
  'MCP compare_topics': {
    run: cell => callOnRange(cell, 'compare_topics', { toTopic: 'mirror', link: 'id', settled: true }),
    expectResult: expectEqualTopics,
  },
} satisfies Record<string, Command>

/** These read whole topics. */
export const wholeCommands = {
  'browse by default': { run: cell => runCli(cell, 'browse', cell.topic, '--values'), expectResult: expectValues },
  'browse --isolation read_uncommitted': {
    run: cell => runOnRange(cell, 'browse', '--values', '--isolation', 'read_uncommitted'),
    select: records => records,
    expectResult: expectValues,
  },
  'stats of two topics': {
    run: cell => runOnRange(cell, 'stats', 'lossy', ...statsFlags),
    select: (records, cell) => [...selectCommitted(records, cell), ...cell.workstation.model.lossy],
    expectResult: expectTop,
  },
  'stats --latest': {
    run: cell => runOnRange(cell, 'stats', '--latest', ...statsFlags),
    select: selectLatest,
    expectResult: expectTop,
  },
  explain: {
    run: cell => runCli(cell, 'explain', cell.topic, '--key', 'd1', '--json'),
    select: (records, cell) => selectLatest(records, cell).filter(it => it.key === 'd1'),
    expectResult: expectExplained,
  },
  'explain --offset': {
    // Compaction has removed offset 0.
    run: cell => runCli(cell, 'explain', cell.topic, '--partition', '1', '--offset', '1', '--json'),
    select: records => records.filter(it => it.key === 'y1'),
    expectResult: expectExplained,
  },
  'compare by key': {
    run: cell => runOnRange(cell, 'compare', 'mirror', '--settled', '--json'),
    expectResult: expectEqualTopics,
  },
  'compare with a loss and a duplicate': {
    run: cell => runCli(cell, 'compare', 'mirror', 'lossy', '--settled', '--json'),
    expectResult: () => expect.fail('a record is missing'),
    findsFault: true,
  },
} satisfies Record<string, Command>

/** These read the groups. */
export const groupCommands = {
  'slice --all-groups': {
    run: cell => runCli(cell, 'slice', 'mirror', '--all-groups', ...toBundleFlags(cell)),
    expectResult(_stdout, _bounds, { workstation, id }) {
      const { groups, schemas } = readBundleContents(join(workstation.home, `${id}.bundle`))
      expect(groups.map(it => it.name).toSorted()).toEqual(Object.keys(committedOffsets))
      expect(schemas).toHaveLength(1)
    },
  },
  lag: {
    run: cell => runCli({ ...cell, flags: cell.flags.filter(it => !it.startsWith('--registry=')) }, 'lag', '--json'),
    expectResult(stdout, _bounds, cell) {
      const rows = JSON.parse(stdout) as { group: string }[]
      expect(rows.toSorted((a, b) => a.group.localeCompare(b.group))).toMatchObject(listLags(cell))
    },
  },
  'MCP list_groups': {
    run: cell => callTool(cell, 'list_groups', {}),
    expectResult: stdout => expect(listGroups(JSON.parse(stdout).groups)).toEqual(Object.keys(committedOffsets)),
  },
  'MCP group_lag': {
    run: cell => callTool(cell, 'group_lag', { group: 'billing' }),
    expectResult: (stdout, _bounds, cell) => expect(JSON.parse(stdout)).toMatchObject(listLags(cell)[1] as object),
  },
} satisfies Record<string, Command>

const commandTable = { ...rangeCommands, ...comparingCommands, ...wholeCommands, ...groupCommands }
export type AwkwardCommandName = keyof typeof commandTable

/** A result with the status 0 must be the model's. Any other status needs a cause: `mayFail`, or a fault that the command must find. */
export async function checkAwkwardCell(name: AwkwardCommandName, cell: AwkwardCell, mayFail: boolean): Promise<void> {
  const command: Command = commandTable[name]
  const select = () => (command.select ?? selectCommitted)(cell.workstation.model[cell.topic], cell)
  const committed = select().filter(it => it.state !== 'committing')
  const { status, stdout, stderr } = await command.run(cell)
  // A result that says so may end at the last stable offset.
  const records = cell.workstation.model[cell.topic]
  const isHidden = (record: ModelRecord) => records.slice(0, records.indexOf(record)).some(it => it.state === 'open')
  const required = `${stderr}${stdout}`.includes('open transaction is holding back')
    ? committed.filter(it => !isHidden(it))
    : committed
  const output = `${stderr}\n${stdout.slice(0, 2_000)}`
  if (status === 0) return void (await command.expectResult(stdout, { required, allowed: select() }, cell))
  if (!mayFail && command.findsFault !== true) expect(status, output).toBe(0)
  // Neither a crash nor a rejected flag is a way to pass.
  expect([1, 2], output).toContain(status)
  expect(output).not.toMatch(/^\s+at |not a recognized option|internal error/im)
}
