import * as fc from 'fast-check'
import { describe, expect, it } from 'vitest'
import { nodeCompression, tryInBackground } from '../../../../broker-core/kafka/env/node/codecs/compression.ts'
import { batchHeaderBytes, readBatchHeader } from '../../../../broker-core/kafka/records/batch-header.ts'
import { encodeBatch } from '../../../../broker-core/kafka/records/batch-writer.ts'
import { isJson } from '../../../../src-main/shared/json/json-scanner.ts'
import { numberText } from '../../../../src-main/formats/decoders/value-text.ts'
import { FieldScan } from '../../../../src-main/formats/fields/field-scan.ts'
import { JsonOutput } from '../../../../src-main/formats/fields/json-output.ts'
import { compileJsonWalk } from '../../../../src-main/formats/fields/json-walk.ts'
import { buildPathTree } from '../../../../src-main/formats/json/json-path.ts'
import { DecompressAhead } from '../../../../src-main/records/search/decompress-ahead.ts'
import { DistinctValues } from '../../../../src-main/records/stats/distinct-values.ts'
import { env } from '../../kafka/wire/loopback.ts'

describe('the shortcuts of a scan', () => {
  it('print numbers with the digits of the plain decoders', () => {
    const output = new JsonOutput()
    const amounts = fc.integer().map(cents => cents / 100)
    const property = fc.property(fc.oneof(amounts, fc.maxSafeInteger(), fc.double()), value => {
      output.length = 0
      output.addNumber(value)
      expect(output.toText()).toBe(numberText(value))
    })
    fc.assert(property, { seed: 79, numRuns: 2_000, examples: [[0], [-0], [0.05], [1.5], [1e9], [1e9 + 7]] })
  })

  it('accept JSON only if it is valid, whichever byte has changed', () => {
    const valid = Buffer.from('{"a":{"bb":[1,{"c":"long é text!#"},[true]],"d":-1.5},"e":"x","f":[]}')
    const walk = compileJsonWalk(buildPathTree([]))
    const scan = new FieldScan()
    for (let at = 0; at < valid.length; at += 1)
      for (const byte of Buffer.from('{}[]",:1 \u0000\u001F')) {
        const bytes = Buffer.from(valid.with(at, byte))
        scan.begin(bytes, 0, bytes.length)
        expect(walk(scan, 0), String(bytes)).toBe(isJson(String(bytes)))
      }
  })

  it('tell new values from known ones, before and after a set has become large', () => {
    const distinct = new DistinctValues()
    const known = new Set<number>()
    const amounts = fc.sample(fc.noBias(fc.integer({ min: -500, max: 9_000 })), { seed: 79, numRuns: 8_000 }).map(it => it / 2)
    const isWrong = (value: number) => {
      const differs = distinct.has(value) !== known.has(value)
      distinct.add(value)
      known.add(value)
      return differs
    }
    expect([...amounts, 0.001, 0.001].filter(isWrong)).toEqual([])
  })

  it.each(['lz4', 'gzip'] as const)('decompress %s ahead in order, and leave a damaged batch to the usual codec', async codec => {
    const blocks = Array.from({ length: 7 }, (_, seed) => fc.sample(fc.noBias(fc.nat()), { seed, numRuns: 3_000 }).join())
    const batches = blocks.map((text, index) => {
      const bytes = encodeBatch({ compression: codec, records: [{ timestampMs: 1, key: null, value: Buffer.from(text) }] }, env)
      if (index === 2) bytes.fill(0xff, batchHeaderBytes)
      return { header: readBatchHeader(bytes), lastOffset: 0, bytes, outcome: 'none' as const }
    })
    const usual = { ...nodeCompression, tryInBackground }
    const ahead = new DecompressAhead(batches, usual)
    for (const [index, text] of blocks.entries()) {
      const compression = await ahead.takeNext()
      if (index === 0 || index === 2) expect(compression).toBe(usual)
      else expect(Buffer.from(compression.decompress(codec, new Uint8Array(), 0)).includes(text)).toBe(true)
    }
  })
})
