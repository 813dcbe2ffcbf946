import { describe, expect, it } from 'vitest'
import { featureRecords } from '../../../../broker-core/broker/controller/feature-levels.ts'
import { encodeMetadataRecords } from '../../../../broker-core/broker/controller/metadata-record-codec.ts'
import { levelGuard } from '../../../../broker-core/broker/controller/newer-levels.ts'

const level = (name: string, to: number) => encodeMetadataRecords(featureRecords(new Map([[name, to]])), 33)
const batch = (offset: number, values: Uint8Array[]) => ({
  baseOffset: offset,
  lastOffset: offset,
  epoch: 1,
  appendTimeMs: 0,
  values,
})
const recordOfUnknownType = Uint8Array.of(1, 99, 0, 0)

describe('META-12: a level that rises while a node runs', () => {
  it.each([
    [
      'share.version',
      3,
      'the cluster has share.version 3, but this version of Brokerbench supports it only up to 2: update Brokerbench',
    ],
    [
      'future.version',
      1,
      'the cluster has future.version 1, but this version of Brokerbench does not know that feature: update Brokerbench',
    ],
  ])('stops it: %s %i', (name, to, sentence) => {
    expect(() => levelGuard(() => 1).commit(batch(0, level(name, to)))).toThrow(sentence)
  })

  it('does not stop it if it was lowered again before the high watermark', () => {
    const guard = levelGuard(() => 2)
    guard.commit(batch(0, [...level('metadata.version', 34), ...level('future.version', 1)]))
    expect(() => guard.commit(batch(1, [...level('metadata.version', 33), ...level('future.version', 0)]))).not.toThrow()
  })

  it('is named before a record of that level fails to be read', () => {
    const values = [...level('metadata.version', 34), recordOfUnknownType]
    expect(() => levelGuard(() => 9).commit(batch(0, values))).toThrow('metadata.version 34')
    expect(() => levelGuard(() => 9).loadSnapshot(values, 5, 1)).toThrow('metadata.version 34')
  })
})
