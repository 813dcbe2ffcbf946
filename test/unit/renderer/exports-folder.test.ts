import { expect, it } from 'vitest'
import { isInExports } from '../../../src-renderer/common/files/file-transfer.ts'

it.each([
  ['/data/exports/a.csv', '/data', true],
  ['C:\\data\\exports\\a.csv', 'C:\\data', true],
  ['D:\\exports\\a.csv', 'D:\\', true],
  ['/data/exports.csv', '/data', false],
  ['D:\\data\\exports\\a.csv', 'C:\\data', false],
])('%s is in the exports folder of %s: %s', (path, dataDirectory, expected) => {
  expect(isInExports(path, dataDirectory)).toBe(expected)
})
