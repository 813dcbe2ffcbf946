// Every command and MCP tool must understand a time, a range and a list of topics in the same way.
import { afterAll, beforeAll, expect, it, vi } from 'vitest'
import type { ClusterApi } from '../../../src-main/cli/connection/command-workbench.ts'
import { readingTools } from '../../../src-main/cli/mcp/mcp-reading.ts'
import { writingTools } from '../../../src-main/cli/mcp/mcp-writing.ts'
import { parseHistoryRange } from '../../../src-main/cli/own/lag/read-history.ts'
import { copyCommandOptions, parseCopyRequest } from '../../../src-main/cli/own/records/copy-options.ts'
import { localTimeZone, parseSelection } from '../../../src-main/cli/own/records/selection-options.ts'
import { parseTopicOrSet, topicSetOptions } from '../../../src-main/cli/own/records/topic-set-options.ts'
import { parseSliceRequest, sliceOptions } from '../../../src-main/cli/own/slices/slice-options.ts'
import { type Options, parseArguments } from '../../../src-main/cli/shell/options.ts'
import { runCli } from '../../helpers/app/run-cli.ts'

const toMs = (localTime: string) => new Date(localTime).getTime()
const nowMs = toMs('2027-01-01T12:00')
beforeAll(() => void vi.useFakeTimers({ toFake: ['Date'], now: nowMs }))
afterAll(() => void vi.useRealTimers())

type OnNote = (note: string) => void

const createContext = (options: Options, args: readonly string[], onNote: OnNote = () => undefined) =>
  ({ ...parseArguments(args, options), io: { printError: (line: string) => onNote(line.replace(/^Note: /, '')) } }) as never

const coverage = { gaps: [] }
const history = { group: 'g', samples: [] }
const lists = {
  notes: [],
  formatHints: [],
  records: [],
  rows: [],
  stalls: [],
  possibleStalls: [],
  skips: [],
  activity: [],
  failedBrokerIds: [1],
}
/** One response that satisfies every call. */
const response = {
  ...lists,
  ...{ kind: 'done', blocked: null, message: null, undo: {}, events: [], omissions: [], fromMs: 0, toMs: 1, coverage, history },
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
    parseCopyRequest(createContext(copyCommandOptions, [...toRangeArgs(from, until), '--to-topic', 'u'], onNote), nowMs),
  slice: (from, until, onNote) => parseSliceRequest(createContext(sliceOptions, toRangeArgs(from, until), onNote)),
  lag: (since, until, onNote) => parseHistoryRange({ since, until }, { nowMs, timeZone: localTimeZone() }, onNote),
  read_records: (from, until, onNote) => runTool('read_records', { from, until }, onNote),
  field_stats: (from, until, onNote) => runTool('field_stats', { from, until }, onNote),
  compare_topics: (from, until, onNote) => runTool('compare_topics', { from, until }, onNote),
  group_lag_history: (since, until, onNote) => runTool('group_lag_history', { since, until }, onNote),
}

it.each([
  ['6h', '-1h', '2027-01-01T06:00', '2027-01-01T11:00', []],
  ['1h30m', 'now', '2027-01-01T10:30', '2027-01-01T12:00', []],
  ['PT2H', '11:00', '2027-01-01T10:00', '2027-01-01T11:00', []],
  ['-15m', '5 minutes ago', '2027-01-01T11:45', '2027-01-01T11:55', []],
  ['9:00 am', '10:00', '2027-01-01T09:00', '2027-01-01T10:00', []],
  ['yesterday 23:00', '01:00', '2026-12-31T23:00', '2027-01-01T01:00', []],
  ['2026-12-30', '2026-12-31', '2026-12-30T00:00', '2026-12-31T00:00', []],
  ['Dec 31 09:00:00', '10:00', '2026-12-31T09:00', '2026-12-31T10:00', ['Dec 31 09:00:00: assuming the year 2026']],
])('reads the range from %s until %s alike everywhere', async (from, until, start, end, expectedNotes) => {
  const selection = { start: { kind: 'time', timestampMs: toMs(start) }, untilMs: toMs(end) }
  for (const [name, parse] of Object.entries(rangeParsers)) {
    const notes: string[] = []
    const expected = name.includes('lag') ? { fromMs: toMs(start), toMs: toMs(end) } : selection
    expect(await parse(from, until, note => notes.push(note)), name).toMatchObject(expected)
    expect(notes, name).toEqual(expectedNotes)
  }
  const notes: string[] = []
  const { target } = await runTool('reset_group_offsets', { to: from }, note => notes.push(note))
  expect({ target, notes }).toEqual({ target: selection.start, notes: expectedNotes })
})

it.each([[['a,b']], [['a, b']], [['a', 'b']]])('reads the topics %j alike everywhere', async topics => {
  const names = ['a', 'b']
  for (const args of [topics, topics.flatMap(it => ['--topic', it])]) {
    expect(parseTopicOrSet(createContext(topicSetOptions, args))).toEqual({ kind: 'names', names })
    expect(parseSliceRequest(createContext(sliceOptions, args)).topics).toEqual(names)
    expect(() => parseCopyRequest(createContext(copyCommandOptions, args), nowMs)).toThrow('name one topic')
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
