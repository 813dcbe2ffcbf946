import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { createTopics } from '../../broker-core/client/admin/topics.ts'
import { startCanaryCluster, takeSlice, type CanaryCluster } from '../helpers/clusters/canary-cluster.ts'
import { readAllRecords } from '../helpers/clients/read-records.ts'

const recordsPerTopic = 40
/** `test/integration/anonymized-shapes.test.ts` has every shape. */
const topics = ['spring-dead-letters', 'xml']
let cluster: CanaryCluster

beforeAll(async () => {
  cluster = await startCanaryCluster(recordsPerTopic, topics)
})
afterAll(() => cluster.close())

describe('a slice', () => {
  it('has no canary in the bundle or the output with --anonymize, although the search finds them without it', async () => {
    const allTopics = topics.flatMap(topic => ['--topic', topic])
    const plain = await takeSlice(cluster, [...allTopics, '--unmasked'])
    expect(new Set(cluster.canaries.findIn(plain.text)).size).toBe(cluster.canaries.count)
    const { status, text, files } = await takeSlice(cluster, [...allTopics, '--anonymize'])
    expect({ status, files }).toEqual({ status: 0, files: ['slice.bundle'] })
    expect(cluster.canaries.findIn(text)).toEqual([])
  })

  it('has no original of the keys, fields and headers that --mask names, and keeps the rest', async () => {
    await createTopics(cluster.client, [{ name: 'customers', partitions: 1 }])
    const value = JSON.stringify({ email: 'canary@shop.example', city: 'Leeds' })
    await cluster.produce('customers', [{ key: 'Canary-1', value, headers: { user: 'Canary-1' } }])
    const rules = ['key', 'value.email', 'header.user'].flatMap(field => ['--mask', field])
    const { status, text } = await takeSlice(cluster, ['customers', ...rules])
    expect(status).toBe(0)
    expect(text).toContain('Leeds')
    expect(text).not.toMatch(/canary/i)
  })
})

describe('copy --anonymize', () => {
  async function copyToNewTopic(source: string, topic: string, words: readonly string[], partitions = [0, 1, 2]) {
    const { stdout } = await cluster.command(['copy', source, '--to-topic', topic, '--create', '--json', ...words])
    const read = (partition: number) =>
      readAllRecords(cluster.client, { topic, partition, offset: 0, isolation: 'read_committed' })
    return { result: JSON.parse(stdout), records: (await Promise.all(partitions.map(read))).flat() }
  }

  it.each([
    ['keep', []],
    ['shift', ['--times', 'shift']],
  ])('leaves no canary in the target, and reports each record once, with the times option %s', async (times, words) => {
    const { result, records } = await copyToNewTopic('spring-dead-letters', `copied-${times}`, ['--anonymize', ...words])
    expect(result).toMatchObject({ records: recordsPerTopic, masking: { records: recordsPerTopic, kept: [], times } })
    expect(result).not.toHaveProperty('masking.unmaskable')
    const bytes = records
      .flatMap(({ key, value, headers }) => [key, value, ...headers.map(it => it.value)])
      .filter(it => it !== null)
    expect(cluster.canaries.findIn(Buffer.concat(bytes))).toEqual([])
    const recent = records.filter(it => it.timestampMs > Date.now() - 30 * 86_400_000)
    expect([records.length, recent.length]).toEqual([recordsPerTopic, times === 'keep' ? recordsPerTopic : 0])
  })

  it('does not shift timestamps beyond the retention of an existing target', async () => {
    await createTopics(cluster.client, [{ name: 'weekly', partitions: 1 }])
    const { status, stderr } = await cluster.command(['copy', 'xml', '--to-topic', 'weekly', '--anonymize', '--times', 'shift'])
    expect({ status, stderr }).toEqual({ status: 1, stderr: expect.stringContaining("more than the target's retention.ms") })
  })

  it('skips and counts what it cannot mask, unlike a slice, and both can do as the other', async () => {
    await createTopics(cluster.client, [{ name: 'cut', partitions: 1 }])
    await cluster.produce('cut', [{ value: '{"email":"ada@shop.example"}' }, { value: '{"email":"bob@sh' }])
    const rule = ['--mask', 'value.email']
    const leftOut = [{ reason: 'the value is not valid JSON', records: 1 }]
    const dryRun = await cluster.command(['copy', 'cut', '--to-topic', 'stopped', '--create', '--dry-run', ...rule])
    expect(dryRun.stderr).toContain('Add --unmaskable skip')
    expect(dryRun.stdout + dryRun.stderr).not.toMatch(/left out|skipped/)
    expect(await copyToNewTopic('cut', 'skipped', [...rule, '--unmaskable', 'skip'], [0])).toMatchObject({
      result: { leftOut, masking: { unmaskable: 'skip' } },
      records: { length: 1 },
    })
    expect((await copyToNewTopic('cut', 'filled', [...rule, '--unmaskable', 'placeholder'], [0])).records).toHaveLength(2)
    const { contents } = await takeSlice(cluster, ['cut', '--anonymize', '--unmaskable', 'skip', '--times', 'keep'])
    expect(contents).toMatchObject({ leftOut, topics: [{ partitions: [{ records: 1 }] }], masking: [{ times: 'keep' }] })
    expect(contents?.takenAtMs).toBeGreaterThan(Date.now() - 86_400_000)
  })
})

describe('an unreviewed name', () => {
  it('stops a slice, a copy and a dry run before they write, and is not in their output', async () => {
    await createTopics(cluster.client, [{ name: 'timesheets', partitions: 1 }])
    const name = cluster.canaries.text()
    await cluster.produce('timesheets', [{ value: '{"id":1}' }, { value: JSON.stringify({ data: { [name]: 3 } }) }])
    const slice = await takeSlice(cluster, ['timesheets', '--anonymize'])
    expect(slice.files).toEqual([])
    const copy = (...words: string[]) =>
      cluster.command(['copy', 'timesheets', '--to-topic', 'masked-timesheets', '--create', '--mask', 'value.data', ...words])
    for (const { status, stdout, stderr } of [slice, await copy(), await copy('--dry-run'), await copy('--json')]) {
      expect(status).toBe(1)
      expect(stdout + stderr).toContain('1 name in timesheets')
      expect(stdout + stderr).not.toContain(name)
    }
    await expect(cluster.client.topic('masked-timesheets')).rejects.toThrow('masked-timesheets')

    await cluster.reviewNames(['timesheets'])
    const reviewed = await takeSlice(cluster, ['timesheets', '--anonymize'])
    expect([reviewed.status, reviewed.text.includes(name)]).toEqual([0, false])
  })
})

describe('credentials', () => {
  it('of Kafka Connect are left out unless their topic is named, and other secrets need --unmasked', async () => {
    await createTopics(
      cluster.client,
      ['any-name', 'jobs'].map(name => ({ name, partitions: 1 })),
    )
    const properties = { 'database.password': 'InventedPassword1' }
    await cluster.produce('any-name', [{ key: 'connector-shop', value: JSON.stringify({ properties }) }])
    await cluster.produce('jobs', [{ value: '{"tokens":3}' }, { value: '{"url":"postgres://app:InventedPassword2@db/shop"}' }])
    const all = await takeSlice(cluster, ['--all-topics', '--unmasked'])
    expect(all.text).not.toContain('InventedPassword1')
    expect(all.stderr).toContain('any-name is left out')
    expect((await takeSlice(cluster, ['any-name', '--unmasked'])).text).toContain('InventedPassword1')
    const { status, files, stderr } = await takeSlice(cluster, ['jobs'])
    expect({ status, files }).toEqual({ status: 1, files: [] })
    expect(stderr).toMatch(/the record at offset 1 of jobs-0 seems to contain a password.* in value\.url.*--unmasked/s)
    expect(stderr).not.toContain('InventedPassword')
  })
})
