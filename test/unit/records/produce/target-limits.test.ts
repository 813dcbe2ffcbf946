// Compares the write check with a naive broker: a record is admitted exactly if the topic would accept it, and not delete it at once.
import { expect, it } from 'vitest'
import { encodeBatch } from '../../../../broker-core/kafka/records/batch-writer.ts'
import { createLimitCheck } from '../../../../src-main/records/produce/write-check/target-limits.ts'
import { env } from '../../../helpers/system/loopback.ts'

type Configs = Readonly<Record<string, string>>

const nowMs = 1_800_000_000_000
const client = { env: { ...env, clock: { ...env.clock, nowMs: () => nowMs } } } as Parameters<
  typeof createLimitCheck
>[1]['client']

/** Lists every combination of the values. Undefined leaves a config out. */
const combine = (choices: Record<string, readonly (string | undefined)[]>): Configs[] =>
  Object.entries(choices).reduce<Configs[]>(
    (all, [name, values]) => all.flatMap(configs => values.map(it => (it === undefined ? configs : { ...configs, [name]: it }))),
    [{}],
  )

const exceeds = (amount: number, limit: string | undefined) => limit !== undefined && limit !== '-1' && amount > Number(limit)

/** Returns the code with which the write check must prevent what the broker would do. */
function predictLoss(configs: Configs, key: Uint8Array | null, timestampMs: number) {
  const policies = configs['cleanup.policy']?.split(',') ?? []
  const storedMs = configs['message.timestamp.type'] === 'LogAppendTime' ? nowMs : timestampMs
  if (policies.includes('compact') && key === null) return 'missing-key'
  if (exceeds(nowMs - storedMs, configs['message.timestamp.before.max.ms'])) return 'timestamp'
  if (exceeds(storedMs - nowMs, configs['message.timestamp.after.max.ms'])) return 'timestamp'
  if (exceeds(Math.abs(nowMs - storedMs), configs['message.timestamp.difference.max.ms'])) return 'timestamp'
  return policies.includes('delete') && exceeds(nowMs - storedMs, configs['retention.ms']) ? 'retention' : undefined
}

it('rejects exactly the keys and timestamps that the topic would reject or delete', () => {
  const allConfigs = combine({
    'cleanup.policy': ['delete', 'compact', 'compact,delete'],
    'retention.ms': ['-1', '0', '20'],
    'message.timestamp.type': ['CreateTime', 'LogAppendTime'],
    'message.timestamp.before.max.ms': [undefined, '10', '30'],
    'message.timestamp.after.max.ms': [undefined, '10', '30'],
    'message.timestamp.difference.max.ms': [undefined, '20'],
  })
  const mismatches = []
  for (const configs of allConfigs)
    for (const keepsOldRecords of [false, true]) {
      const check = createLimitCheck(configs, { client, compression: 'none', keepsOldRecords })
      for (const key of [null, new Uint8Array(0)])
        for (const ageMs of [-31, -30, -21, -20, -11, -10, 0, 1, 10, 11, 20, 21, 30, 31]) {
          const expected = predictLoss(keepsOldRecords ? { ...configs, 'retention.ms': '-1' } : configs, key, nowMs - ageMs)
          const actual = check({ key, value: null, headers: [] }, nowMs - ageMs)?.code
          if (actual !== expected) mismatches.push({ configs, keepsOldRecords, key, ageMs, expected, actual })
        }
    }
  expect(mismatches.slice(0, 3)).toEqual([])
})

it('admits every record whose batch fits, and leaves only close cases to the broker', () => {
  const closeBytes = 8
  const createRecords = (bytes: Buffer) => [
    { key: bytes, value: null, headers: [] },
    { key: null, value: bytes, headers: [] },
    { key: null, value: null, headers: [{ key: 'h', value: bytes }] },
    { key: null, value: null, headers: [{ key: bytes.toString(), value: null }] },
  ]
  const mismatches = []
  for (const configs of combine({ 'max.message.bytes': ['100', '150'], 'segment.bytes': [undefined, '120'] })) {
    const check = createLimitCheck(configs, { client, compression: 'none', keepsOldRecords: false })
    const fits = (bytes: number) => Object.values(configs).every(limit => !exceeds(bytes, limit))
    for (let length = 0; length < 110; length += 1)
      for (const record of createRecords(Buffer.alloc(length, 'x'))) {
        const batchBytes = encodeBatch({ records: [{ ...record, timestampMs: nowMs }] }, env).length
        const code = check(record, undefined)?.code
        const isRight = code === undefined ? fits(batchBytes - closeBytes) : code === 'too-large' && !fits(batchBytes)
        if (!isRight) mismatches.push({ configs, record, batchBytes, code })
      }
  }
  expect(mismatches.slice(0, 3)).toEqual([])
})
