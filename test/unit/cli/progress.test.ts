import { expect, it } from 'vitest'
import { type ReadStats, readStatsUntilInterrupted } from '../../../src-main/cli/own/records/read-stats.ts'
import { createProgressPrinter } from '../../../src-main/cli/shell/progress.ts'

it.each([
  { isErrorTerminal: true, json: false, expected: ['2000', '4500'] },
  { isErrorTerminal: true, json: true, expected: [] },
  { isErrorTerminal: false, json: false, expected: [] },
])('progress with isErrorTerminal=$isErrorTerminal and json=$json', ({ isErrorTerminal, json, expected }) => {
  const lines: string[] = []
  let nowMs = 0
  const printer = createProgressPrinter(
    { io: { isErrorTerminal, printError: line => lines.push(line) }, given: { json } },
    () => nowMs,
  )
  for (const timeMs of [100, 2_000, 3_000, 4_500]) {
    nowMs = timeMs
    printer.report(() => String(timeMs))
  }
  expect(lines).toEqual(expected)
})

it('interrupted statistics are returned as incomplete, and other failures are thrown', async () => {
  const readStats: ReadStats = async onProgress => {
    onProgress({ state: 'running', progress: 0.4, recordsRead: 7, notes: [], coverage: { gaps: [] } } as never)
    throw new Error('the socket was closed')
  }
  const read = (signal: AbortSignal) => readStatsUntilInterrupted(readStats, signal, () => undefined)
  expect(await read(AbortSignal.abort())).toMatchObject({
    state: 'incomplete',
    recordsRead: 7,
    coverage: { gaps: [{ message: 'partial result: the scan was interrupted after 7 records' }] },
  })
  await expect(read(new AbortController().signal)).rejects.toThrow('the socket was closed')
})
