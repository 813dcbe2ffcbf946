import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { startCanaryCluster, takeSlice, type CanaryCluster } from '../helpers/clusters/canary-cluster.ts'
import { canaryShapes } from '../helpers/data/canary-records.ts'

const recordsPerTopic = 40
const topics = Object.keys(canaryShapes)
const allShapes = topics.flatMap(topic => ['--topic', topic])
let cluster: CanaryCluster

beforeAll(async () => {
  cluster = await startCanaryCluster(recordsPerTopic)
})
afterAll(() => cluster.close())

describe('slice --anonymize', () => {
  it('leaves no canary in the bundle or the output, although the search finds them without it', async () => {
    const plain = await takeSlice(cluster, [...allShapes, '--unmasked'])
    expect(new Set(cluster.canaries.findIn(plain.text)).size).toBe(cluster.canaries.count)
    const { status, stdout, text, contents, files } = await takeSlice(cluster, [...allShapes, '--anonymize'])
    expect({ status, files }).toEqual({ status: 0, files: ['slice.bundle'] })
    expect(cluster.canaries.findIn(text)).toEqual([])
    expect(contents?.masking).toMatchObject(topics.map(topic => ({ topic, records: recordsPerTopic, kept: [], dropped: [] })))
    expect(stdout).toMatch(/^debezium-sql: 40 records in 3 partitions\n(?: {2}warning: .*\n)* {2}kept: no values\n {2}masked: /m)
    expect(contents?.masking?.[0]?.masked).toContain('value.after.Straße')
    expect(stdout).toContain('add --keep-safe')
    expect(contents?.takenAtMs).toBeLessThan(Date.now() - 30 * 86_400_000)
    const zipEntryYear = 1_980 + (text.charCodeAt(text.indexOf('PK\x03\x04') + 13) >> 1)
    expect(zipEntryYear).toBe(2_000)
  })

  it('leaves none with --keep-safe either', async () => {
    const { text, stdout, stderr, contents } = await takeSlice(cluster, [...allShapes, '--anonymize', '--keep-safe'])
    expect(stdout).toContain('add --keep FIELD')
    for (const output of [stderr, stdout]) expect(output).toMatch(/stay unmasked.*\n +value\.level: \w/)
    expect(cluster.canaries.findIn(text)).toEqual([])
    expect(contents?.masking?.flatMap(it => it.kept)).toEqual(['value.level'])
  })
})
