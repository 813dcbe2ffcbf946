import { expect, it } from 'vitest'
import { splitIntoByteRows } from '../../../../src-renderer/features/storage/batch/bytes-view.tsx'

it('splits bytes into rows of 16, and at field boundaries', () => {
  const hex = Buffer.from('0123456789abcdefgh\n').toString('hex')
  const field = (at: number, length: number) => ({ name: '', at, length, value: null })
  expect(splitIntoByteRows(hex, [field(0, 2), field(14, 3)])).toEqual([
    {
      at: 0,
      runs: [
        { field: 0, text: '30 31' },
        { field: -1, text: '32 33 34 35 36 37 38 39 61 62 63 64' },
        { field: 1, text: '65 66' },
      ],
      characters: '0123456789abcdef',
    },
    {
      at: 16,
      runs: [
        { field: 1, text: '67' },
        { field: -1, text: '68 0a' },
      ],
      characters: 'gh·',
    },
  ])
})
