import { expect, it } from 'vitest'
import { judgeDisk } from '../../../../src-main/local-cluster/data/disk-watch.ts'
import { checkCluster } from '../../../../src-main/diagnosis/cluster/cluster-findings.ts'
import type { LocalDisk, LocalState } from '../../../../src-main/diagnosis/cluster/cluster-state.ts'
import { toFinding } from '../../../../src-main/diagnosis/finding.ts'
import { cluster, running } from './situations.ts'

const mebibyte = 2 ** 20

function diagnose(
  totalMiB: number,
  freeMiB: number,
  more: { isTemporary?: boolean; local?: LocalState } & Partial<LocalDisk> = {},
) {
  const { isTemporary = false, local = running, largest } = more
  const space = { totalBytes: totalMiB * mebibyte, freeBytes: freeMiB * mebibyte }
  const disk = { ...judgeDisk(space, { configuredReserveBytes: 256 * mebibyte, isTemporary }), dataDirectory: '/data', largest }
  return checkCluster(cluster({ local: { ...local, disk } })).map(toFinding)
}

it.each([
  [1_000_000, 5_120, false, []],
  [1_000_000, 5_119, false, ['risk disk-nearly-full']],
  [10_000, 2_000, false, []],
  [10_000, 1_999, false, ['risk disk-nearly-full']],
  [10_000, 256, false, ['risk disk-nearly-full']],
  [10_000, 255, false, ['problem disk-full']],
  [10_000, 256, true, []],
  [10_000, 255, true, ['problem disk-full']],
])('a disk of %i MiB with %i MiB free (test cluster: %s) yields %j', (totalMiB, freeMiB, isTemporary, expected) => {
  expect(diagnose(totalMiB, freeMiB, { isTemporary }).map(({ level, id }) => `${level} ${id}`)).toEqual(expected)
})

it('names the three largest topics and snapshots, and none while their sizes are unknown', () => {
  const topics = [1, 40, 0, 30, 20].map(size => ({ name: `t${size}`, bytes: size * mebibyte }))
  const snapshots = [{ name: 'Before restore 1', bytes: 5 * mebibyte }]
  expect(diagnose(10_000, 300, { largest: { topics, snapshots } })[0]?.evidence).toMatch(
    /reject new records\. Largest topics: t40 \(.*\), t30 \(.*\) and t20 \(.*\)\. Largest snapshot: “Before restore 1” \(5.*\)\.$/,
  )
  expect(diagnose(10_000, 300)[0]?.evidence).toMatch(
    /^The disk of \/data has .* free\. Below .*, the brokers reject new records\. .* still being measured\.$/,
  )
})

it('is also reported while the brokers are down', () => {
  const local: LocalState = { state: 'failed', failure: 'the disk is full', brokers: [] }
  expect(diagnose(10_000, 0, { local }).map(({ id }) => id)).toEqual(['cluster-failed', 'disk-full'])
})

it('names internal topics too, and says how to empty the largest', () => {
  const topics = [
    { name: 'orders', bytes: mebibyte },
    { name: '__consumer_offsets', bytes: 20 * mebibyte },
  ]
  expect(diagnose(10_000, 200, { largest: { topics, snapshots: [] } })[0]).toMatchObject({
    evidence: expect.stringMatching(/Largest topics: __consumer_offsets .* and orders/),
    cure: expect.stringContaining('__consumer_offsets is an internal topic'),
  })
  expect(diagnose(10_000, 200, { largest: { topics: topics.slice(0, 1), snapshots: [] } })[0]?.cure).not.toContain('internal')
})

it('says when offset commits are rejected too', () => {
  expect([128, 127].map(freeMiB => diagnose(10_000, freeMiB)[0]?.evidence.includes('offset commits'))).toEqual([false, true])
})

it('advises only what frees space within a segment', () => {
  expect(diagnose(10_000, 200)[0]?.cure).toMatch(/all of its records.*retention\.ms.*cleanup\.policy=delete/)
})
