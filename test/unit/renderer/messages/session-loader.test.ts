import { describe, expect, it } from 'vitest'
import type { Bridge, InputOf } from '../../../../src-main/contract/contract.ts'
import { FailureError } from '../../../../src-main/contract/failure.ts'
import type { RecordPage } from '../../../../src-main/contract/views/records.ts'
import { sessionLoader } from '../../../../src-renderer/features/messages/reading/session-loader.ts'
import type { ReadContext } from '../../../../src-renderer/features/messages/reading/read-context.ts'
import { row } from '../../../helpers/data/record-rows.ts'
import { createGap } from '../../../../src-main/shared/gaps.ts'
import { listGaps } from '../../../../src-main/contract/coverage.ts'

const context: ReadContext = {
  connection: 'local',
  topic: 'orders',
  partitions: null,
  isolation: 'read-committed',
  keyDecoder: 'auto',
  valueDecoder: 'auto',
  start: { kind: 'offset', offset: 500 },
  untilMs: null,
}

/** A main process with a topic of one partition. It can drop sessions, fail, and receive new records. */
function main(end: number) {
  const state = {
    end,
    sessions: new Set<string>(),
    opened: [] as InputOf<'records.open'>[],
    missingNext: [] as string[],
    failNext: null as FailureError | null,
  }
  const answers = {
    'records.open': (input: InputOf<'records.open'>) => {
      const session = `s${state.opened.push(input)}`
      state.sessions.add(session)
      return {
        session,
        topic: 'orders',
        anchor: [500],
        firstDirection: 'forward',
        timestampType: 'create',
        note: null,
        startedAtMs: null,
        recordsAtMost: state.end,
        partitions: [{ partition: 0, startOffset: 0, endOffset: state.end }],
      }
    },
    'records.page': ({ session, from, direction, count = 200 }: InputOf<'records.page'>): RecordPage => {
      const failure =
        state.failNext ?? (state.sessions.has(session) ? null : new FailureError({ code: 'NOT_FOUND', message: 'gone' }))
      state.failNext = null
      if (failure !== null) throw failure
      const at = from[0] as number
      const [start, to] = direction === 'forward' ? [at, Math.min(state.end, at + count)] : [Math.max(0, at - count), at]
      const rows = Array.from({ length: to - start }, (_, index) => row(0, start + index))
      return {
        rows,
        start: [start],
        end: [to],
        atStart: start === 0,
        atEnd: to === state.end,
        endOffsets: [state.end],
        coverage: { gaps: state.missingNext.splice(0).map(detail => createGap('unreachable', { partitions: [0], detail })) },
        tookMs: 1,
      }
    },
    'records.close': () => null,
  }
  const call = async (name: keyof typeof answers, input: never) => await Promise.resolve().then(() => answers[name](input))
  return { state, bridge: { call } as unknown as Bridge }
}

const loaderOn = (bridge: Bridge, given: ReadContext = context, monotonicMs = () => 0, resumeOffset?: number) =>
  sessionLoader({
    bridge,
    context: given,
    side: 'from-start',
    resumeAt: resumeOffset === undefined ? null : { partitions: [0], cut: [resumeOffset] },
    fields: [],
    showControl: false,
    batchFacts: false,
    onChange: () => undefined,
    monotonicMs,
  })
const offsetsOf = (loader: ReturnType<typeof loaderOn>) => loader.state().window.rows.map(({ offset }) => offset)
const from = (first: number, to: number) => Array.from({ length: to - first }, (_, index) => first + index)

describe('the session loader', () => {
  it('gets the first page with the session, and requests the others', async () => {
    const { bridge } = main(2_000)
    const asked: string[] = []
    const call = async (name: 'records.open' | 'records.page', input: InputOf<'records.open'>) => {
      asked.push(name)
      const answer = await bridge.call(name, input)
      if (name === 'records.page') return answer
      expect(input.firstRows).toBe(200)
      const order = { session: (answer as { session: string }).session, from: [500], direction: 'forward', count: 200 } as const
      return { ...answer, firstPage: await bridge.call('records.page', order) }
    }
    const loader = loaderOn({ call } as unknown as Bridge)
    await loader.open()
    expect(offsetsOf(loader)).toEqual(from(500, 700))
    expect(asked).toEqual(['records.open'])
    await loader.more('forward')
    expect(offsetsOf(loader)).toEqual(from(500, 900))
    expect(asked).toEqual(['records.open', 'records.page'])
  })

  it('starts at the anchor and reads in both directions', async () => {
    const loader = loaderOn(main(2_000).bridge)
    await loader.open()
    expect(offsetsOf(loader)).toEqual(from(500, 700))
    await loader.more('backward')
    await loader.more('forward')
    expect(offsetsOf(loader)).toEqual(from(300, 900))
  })

  it('opens a dropped session again and continues there', async () => {
    const { bridge, state } = main(2_000)
    const loader = loaderOn(bridge)
    await loader.open()
    state.sessions.clear()
    await loader.more('forward')
    expect(offsetsOf(loader)).toEqual(from(500, 900))
    expect(loader.state().failure).toBeNull()
    // The positions are only valid in the new session if it starts at the same bounds.
    expect(state.opened.map(({ start }) => start)).toEqual([context.start, context.start])
  })

  it('counts new records without loading them, and not too often', async () => {
    const { bridge, state } = main(700)
    let elapsedMs = 0
    const loader = loaderOn(bridge, context, () => elapsedMs)
    await loader.open()
    const before = offsetsOf(loader)
    state.end += 56
    await loader.countNew()
    expect(loader.state().recordsAtMost).toBe(700)
    elapsedMs = 2_000
    await loader.countNew()
    expect(loader.state().recordsAtMost).toBe(756)
    expect(offsetsOf(loader)).toEqual(before)
  })

  it('keeps the rows after a failure, and retries the failed request', async () => {
    const { bridge, state } = main(2_000)
    const loader = loaderOn(bridge)
    await loader.open()
    state.failNext = new FailureError({ code: 'UNREACHABLE', message: 'no broker answers' })
    await loader.more('backward')
    expect(loader.state().failure?.message).toBe('no broker answers')
    expect(offsetsOf(loader)).toEqual(from(500, 700))
    await loader.retry()
    expect(loader.state().failure).toBeNull()
    expect(offsetsOf(loader)).toEqual(from(300, 700))
  })

  it('loads the previous page too if it resumes near the end', async () => {
    const loader = loaderOn(main(910).bridge, context, undefined, 900)
    await loader.open()
    expect(offsetsOf(loader)).toEqual(from(700, 910))
    expect(loader.state().window.atEnd).toBe(true)
  })

  it.each([
    [5, 599],
    [Number.MAX_SAFE_INTEGER, 649],
  ])('checks for new records only until the end time %d has passed', async (untilMs, lastOffset) => {
    const { bridge, state } = main(600)
    let elapsedMs = 0
    const loader = loaderOn(bridge, { ...context, untilMs }, () => elapsedMs)
    await loader.open()
    state.end = 650
    elapsedMs = 2_000
    await loader.more('forward')
    expect(offsetsOf(loader).at(-1)).toBe(lastOffset)
  })
})

it('keeps reporting unreadable earlier records after later ones were read', async () => {
  const { state, bridge } = main(2_000)
  const loader = loaderOn(bridge)
  await loader.open()
  state.missingNext = ['not allowed']
  await loader.more('backward')
  await loader.more('forward')
  expect(listGaps(loader.state().coverage)).toEqual(['partition 0 could not be read: not allowed'])
  await loader.more('backward')
  expect(listGaps(loader.state().coverage)).toEqual([])
})
