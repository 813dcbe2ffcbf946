import { expect, it } from 'vitest'
import { createScanProgressPrinter } from '../../../src-main/cli/own/records/scan-progress.ts'
import { ManualTime } from '../../helpers/waiting/manual-time.ts'

const time = new ManualTime()

function start(bytes: number | null, isErrorTerminal = true) {
  const lines: string[] = []
  const io = { isErrorTerminal, printError: (line: string) => lines.push(line) }
  const printer = createScanProgressPrinter({ io, given: { json: false } }, { hasFilter: true, suggestsLimit: true }, time)
  printer.report({ scanned: 0, matches: 0, offsetCount: 1_000, bytes })
  return { lines, printer }
}

it('announces a large scan at once, and mentions the flag only then', () => {
  const { lines, printer } = start(950e6)
  time.advanceSync(2_000)
  printer.report({ scanned: 500, matches: 1, offsetCount: 1_000, bytes: 950e6 })
  expect(lines).toEqual([
    expect.stringMatching(/^0%: 0 records searched, of at most 1,000 \(about 950 MB\); 0 matches\. .*--max-download/),
    '50%: 500 records searched, of at most 1,000 (about 950 MB); 1 match',
  ])
  expect(start(950e6, false).lines).toEqual([])
})

it('shows a slow scan before its first record, but not one that has ended', () => {
  const [slow, ended] = [start(null), start(null)]
  ended.printer.postpone()
  expect(slow.lines).toEqual([])
  time.advanceSync(10_000)
  expect([slow.lines, ended.lines]).toEqual([['0%: 0 records searched, of at most 1,000; 0 matches'], []])
})
