// Every command and MCP tool must understand a time, a range and a list of topics in the same way.
import { expect, it } from 'vitest'
import type { ClusterApi } from '../../../src-main/cli/connection/cluster-api.ts'
import { readingTools } from '../../../src-main/cli/mcp/mcp-reading.ts'
import { writingTools } from '../../../src-main/cli/mcp/mcp-writing.ts'
import { parseHistoryRange } from '../../../src-main/cli/own/lag/read-history.ts'
import { copyCommandOptions, parseCopyRequest } from '../../../src-main/cli/own/records/copy-options.ts'
import { localTimeZone, parseSelection } from '../../../src-main/cli/own/records/selection-options.ts'
import { parseTopicOrSet, topicSetOptions } from '../../../src-main/cli/own/records/topic-set-options.ts'
import { parseSliceRequest, sliceOptions } from '../../../src-main/cli/own/slices/slice-options.ts'
import { type Options, parseArguments } from '../../../src-main/cli/shell/options.ts'
import { runCli } from '../../helpers/app/run-cli.ts'

type OnNote = (note: string) => void

const createContext = (options: Options, args: readonly string[], onNote: OnNote = () => undefined) =>
  ({ ...parseArguments(args, options), io: { printError: (line: string) => onNote(line.replace(/^Note: /, '')) } }) as never

const lists = 'notes formatHints records rows stalls possibleStalls skips activity events omissions'.split(' ')
/** One response that satisfies every call. */
const response = {
  ...Object.fromEntries(lists.map(name => [name, []])),
  kind: 'done',
  blocked: null,
  message: null,
  undo: {},
  fromMs: 0,
  toMs: 1,
  failedBrokerIds: [1],
  coverage: { gaps: [] },
  history: { group: 'g', samples: [] },
  explanation: { terms: [], hints: [] },
}

/** Returns the tool's first request. */
async function runTool(name: string, given: object, onNote: OnNote = () => undefined): Promise<Record<string, never>> {
  const requests: Record<string, never>[] = []
  const call = async (callName: string, request: Record<string, never>) => {
    if (callName === 'decoders.watch') return []
    requests.push(request)
    return response
  }
  const tool = [...readingTools, ...writingTools].find(it => it.name === name)
  const result = await tool?.run({ topic: 't', ...given }, { call, run: call } as unknown as ClusterApi)
  for (const warning of (result?.about?.['warnings'] ?? []) as string[]) onNote(warning)
  return requests[0] ?? {}
}

type RangeParser = (from: string, until: string, onNote: OnNote) => object | Promise<object>
const toRangeArgs = (from: string, until: string) => ['t', '--from', from, '--until', until]

const rangeParsers: Record<string, RangeParser> = {
  'browse, stats and compare': (from, until, onNote) => parseSelection({ from, until }, { onNote }),
  copy: (from, until, onNote) =>
    parseCopyRequest(createContext(copyCommandOptions, [...toRangeArgs(from, until), '--to-topic', 'u'], onNote), Date.now()),
  slice: (from, until, onNote) => parseSliceRequest(createContext(sliceOptions, toRangeArgs(from, until), onNote)),
  lag: (since, until, onNote) => parseHistoryRange({ since, until }, { nowMs: Date.now(), timeZone: localTimeZone() }, onNote),
  read_records: (from, until, onNote) => runTool('read_records', { from, until }, onNote),
  field_stats: (from, until, onNote) => runTool('field_stats', { from, until }, onNote),
  compare_topics: (from, until, onNote) => runTool('compare_topics', { from, until }, onNote),
  group_lag_history: (since, until, onNote) => runTool('group_lag_history', { since, until }, onNote),
}

type ExpectedTime = (nowMs: number) => number
const minutesAgo =
  (minutes: number): ExpectedTime =>
  nowMs =>
    nowMs - minutes * 60_000
const at =
  (localTime: string): ExpectedTime =>
  () =>
    new Date(localTime).getTime()

const pastDate = new Date(Date.now() - 30 * 86_400_000)
const pastDay = pastDate.toLocaleDateString('en-US', { month: 'short', day: 'numeric' })
const pastYear = pastDate.getFullYear()
const yearNote = `${pastDay} 09:00:00: assuming the year ${pastYear}`

it.each([
  ['6h', '-1h', minutesAgo(360), minutesAgo(60), []],
  ['1h30m', 'now', minutesAgo(90), minutesAgo(0), []],
  ['PT2H', '5 minutes ago', minutesAgo(120), minutesAgo(5), []],
  ['-15m', 'now-1m', minutesAgo(15), minutesAgo(1), []],
  ['2024-01-30 11:00 pm', '01:00', at('2024-01-30T23:00'), at('2024-01-31T01:00'), []],
  ['2024-01-30', '31.01.2024', at('2024-01-30T00:00'), at('2024-02-01T00:00'), []],
  [`${pastDay} 09:00:00`, '10:00', at(`${pastDay} ${pastYear} 09:00`), at(`${pastDay} ${pastYear} 10:00`), [yearNote]],
])('reads the range from %s until %s alike everywhere', async (from, until, start, end, expectedNotes) => {
  const beganMs = Date.now()
  // Each parser reads the clock itself, at some point since the test began.
  const matchTime = (time: ExpectedTime) => expect.toSatisfy((ms: number) => ms >= time(beganMs) && ms <= time(Date.now()))
  const selection = { start: { kind: 'time', timestampMs: matchTime(start) }, untilMs: matchTime(end) }
  for (const [name, parse] of Object.entries(rangeParsers)) {
    const notes: string[] = []
    const expected = name.includes('lag') ? { fromMs: matchTime(start), toMs: matchTime(end) } : selection
    expect(await parse(from, until, note => notes.push(note)), name).toMatchObject(expected)
    expect(notes, name).toEqual(expectedNotes)
  }
  const notes: string[] = []
  const { target } = await runTool('reset_group_offsets', { to: from }, note => notes.push(note))
  expect({ target, notes }).toEqual({ target: selection.start, notes: expectedNotes })
})

it('rejects a range as the target of a reset, instead of dropping its end', async () => {
  await expect(runTool('reset_group_offsets', { to: 'yesterday 09:00-10:00' })).rejects.toThrow('this is a range')
})

it.each([[['a,b']], [['a, b']], [['a', 'b']]])('reads the topics %j alike everywhere', async topics => {
  const names = ['a', 'b']
  for (const args of [topics, topics.flatMap(it => ['--topic', it])]) {
    expect(parseTopicOrSet(createContext(topicSetOptions, args))).toMatchObject({ kind: 'names', names })
    expect(parseSliceRequest(createContext(sliceOptions, args)).topics).toEqual(names)
    expect(() => parseCopyRequest(createContext(copyCommandOptions, args), Date.now())).toThrow('name one topic')
  }
  const topic = topics.join(',')
  for (const given of [{ topic }, { topic: undefined, topics }])
    expect(await runTool('read_records', given)).toMatchObject({ topics: { kind: 'names', names } })
  for (const name of ['field_stats', 'compare_topics', 'explain_record'])
    await expect(runTool(name, { topic }), name).rejects.toThrow('name one topic')
})

it.each([
  [['lag', '--from', '1h', '--until', '-2h'], 'the range ends before it begins'],
  [['lag', '--from', '1h', '--since', '1h'], 'give --since or --from, not both'],
  [['lag', '--from', '1h', '--watch', '--every', '5s'], 'give --from or --watch, not both'],
  [['lag', '--watch', '--every', 'often'], "Cannot parse argument 'often'"],
  [['init', '-c', 'local', '--dry-run', '--topic', 'a,'], 'the list of topics has an empty name'],
])('rejects %j before connecting', async (args, message) => {
  expect(await runCli(args)).toMatchObject({ status: 1, stderr: expect.stringContaining(message) })
})
