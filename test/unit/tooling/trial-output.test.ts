import { expect, it } from 'vitest'
import { expectOutput } from '../../../packaging/try-process.mjs'

const expectOrders = (printed: string, preamble: string) => () =>
  expectOutput({ words: [process.execPath, '-e'], preamble }, [`process.stdout.write(${JSON.stringify(printed)})`], 'orders\n')

it('the release trial accepts the exact output after the known preamble', () => {
  expect(expectOrders('\r\norders\n', '\r\n')).not.toThrow()
})

it.each([
  ['an unexpected empty line', '\r\norders\n', ''],
  ['a second empty line', '\r\n\r\norders\n', '\r\n'],
  ['other text in place of the preamble', '> orders\n', '\r\n'],
  ['another line ending', 'orders\r\n', ''],
])('the release trial rejects %s', (_, printed, preamble) => {
  expect(expectOrders(printed, preamble)).toThrow('instead of')
})
