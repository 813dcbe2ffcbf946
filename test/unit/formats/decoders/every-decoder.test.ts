import { describe, expect, it } from 'vitest'
import { hostileValue } from '../../../helpers/checks/decoders/hostile-values.ts'
import { readers } from '../../../helpers/checks/decoders/readers.ts'
import { inWords, tryValue } from '../../../helpers/checks/decoders/try-value.ts'
import { bulk } from '../../../helpers/project/bulk.ts'

const seed = 20_261_221
const perReader = bulk(8, 40)

describe('every decoder, step and schema', () => {
  it.each(readers.map((reader, index) => [reader.name, index] as const))('accepts any bytes: %s', (_name, index) => {
    for (let turn = 0; turn < perReader; turn += 1) {
      const value = hostileValue(seed, turn * readers.length + index)
      expect(() => tryValue(value), inWords(value)).not.toThrow()
    }
  })

  it.each(readers.filter(({ name }) => name.startsWith('schema') || name.startsWith('__')))(
    'can read its undamaged sample: $name',
    reader => {
      for (const sample of reader.samples)
        expect(reader.decoding.whole(reader.part, sample, reader.around)).toMatchObject({ failure: null, language: 'json' })
    },
  )
})
