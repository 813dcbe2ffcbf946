import { describe, expect, it, vi } from 'vitest'
import { readLoad } from '../../../../src-main/records/scan-workers/node-scan-threads.ts'
import { createThreadAdvice } from '../../../../src-main/records/scan-workers/thread-advice.ts'
import {
  findWorkerLimit,
  readCpuQuota,
  readFreeAddressSpaceBytes,
  WorkerShares,
} from '../../../../src-main/records/scan-workers/worker-limit.ts'

it.each([
  [1, 16, undefined, 1],
  [2, 16, undefined, 2],
  [1.5, 16, undefined, 1],
  [10, 16, undefined, 9],
  [64, 256, undefined, 16],
  [10, 2, undefined, 3],
  [10, 0.25, undefined, 1],
  [10, 16, '4', 4],
  [2, 16, '4', 2],
  [10, 16, '0', 9],
  [10, 16, 'many', 9],
])('%d cores, %d GB and the setting %s allow %d workers', (cores, gigabytes, setting, expected) => {
  expect(findWorkerLimit({ cores, memoryBytes: gigabytes * 1e9 }, setting)).toBe(expected)
})

it.each<[Record<string, string>, number]>([
  [{}, Number.POSITIVE_INFINITY],
  [{ '/proc/self/cgroup': '0::/\n', '/sys/fs/cgroup/cpu.max': 'max 100000\n' }, Number.POSITIVE_INFINITY],
  [{ '/proc/self/cgroup': '0::/\n', '/sys/fs/cgroup/cpu.max': '250000 100000\n' }, 2.5],
  [
    {
      '/proc/self/cgroup': '0::/a/b\n',
      '/sys/fs/cgroup/a/cpu.max': '200000 100000\n',
      '/sys/fs/cgroup/a/b/cpu.max': '400000 100000\n',
    },
    2,
  ],
  [{ '/sys/fs/cgroup/cpu/cpu.cfs_quota_us': '300000\n', '/sys/fs/cgroup/cpu/cpu.cfs_period_us': '100000\n' }, 3],
  [
    { '/sys/fs/cgroup/cpu/cpu.cfs_quota_us': '-1\n', '/sys/fs/cgroup/cpu/cpu.cfs_period_us': '100000\n' },
    Number.POSITIVE_INFINITY,
  ],
])('reads the CPU quota of %j', (files, expected) => {
  expect(readCpuQuota(path => files[path])).toBe(expected)
})

it.each([
  ['unlimited', Number.POSITIVE_INFINITY],
  ['3072000000', 2_048_000_000],
])('reads the virtual memory that a limit of %s leaves', (limit, expected) => {
  const files: Record<string, string> = {
    '/proc/self/limits': `Max open files  1024  4096  files\nMax address space  ${limit}  unlimited  bytes\n`,
    '/proc/self/status': 'VmPeak:\t 2000000 kB\nVmSize:\t 1000000 kB\n',
  }
  expect(readFreeAddressSpaceBytes(path => files[path])).toBe(expected)
})

it('divides the workers among the running scans, each of which has its coordinator', () => {
  const shares = new WorkerShares(() => 7)
  const threadCounts: number[] = []
  const join = (index: number) => shares.join(count => (threadCounts[index] = count))
  join(0)
  expect(threadCounts).toEqual([6])
  const leavers = [join(1), join(2)]
  expect(threadCounts).toEqual([1, 1, 1])
  for (const leave of leavers) leave()
  expect(threadCounts[0]).toBe(6)
})

it('measures the load where the event loop reports none, as in Electron', () => {
  expect(readLoad({ active: 0, idle: 0, utilization: 0 }).busyMs).toBeGreaterThan(0)
})

describe('another thread', () => {
  /** Each step searches 5,000 offsets in 50 ms of CPU time, after waiting for `waitMs`. Returns the highest advice. */
  function advise({
    offsetsTotal = 10_000_000,
    searchShare = 1,
    waitMs = (_step: number): number => 0,
    threadCount = 0,
    slowdown = 1,
    stepsMax = 200,
  }): number {
    const load = { nowMs: 0, busyMs: 0, cpuMs: 0 }
    const getAdvice = createThreadAdvice(() => ({ ...load }))
    const advice = Array.from({ length: Math.min(stepsMax, offsetsTotal / 5_000) }, (_, step) => {
      load.nowMs += waitMs(step) + 50 * slowdown
      load.busyMs += 50 * slowdown
      load.cpuMs += 50
      const offsetsDone = (step + 1) * 5_000
      return getAdvice({ threadCount, offsetsDone, offsetsLeft: offsetsTotal - offsetsDone, searchMs: load.busyMs * searchShare })
    })
    return Math.max(...advice)
  }

  it('is added in stages while searching is the bottleneck', () => {
    expect([0, 2, 6].map(threadCount => advise({ threadCount }))).toEqual([2, 6, 14])
  })

  it('is added once a slow start is over', () => {
    expect(advise({ waitMs: step => (step === 0 ? 60_000 : 0) })).toBe(2)
  })

  it('is added only after 2 s of searching', () => {
    expect([39, 40].map(stepsMax => advise({ stepsMax }))).toEqual([0, 2])
  })

  it.each([1, 20])('is added for each 4 s of work that remain, on a machine whose load slows the scan %d times', slowdown => {
    const scanSeconds = [0.1, 3, 5.9, 6, 9.9, 10]
    expect(scanSeconds.map(seconds => advise({ offsetsTotal: seconds * 100_000, slowdown }))).toEqual([0, 0, 0, 1, 1, 2])
    expect(advise({ stepsMax: 39, slowdown })).toBe(0)
  })

  it('is considered without reading the load at every short step', () => {
    const readIdleLoad = vi.fn(() => ({ nowMs: 0, busyMs: 0, cpuMs: 0 }))
    const getAdvice = createThreadAdvice(readIdleLoad)
    for (let step = 1; step <= 100; step++) getAdvice({ threadCount: 0, offsetsDone: step, offsetsLeft: 1_000, searchMs: step })
    expect(readIdleLoad).toHaveBeenCalledTimes(6)
  })

  it('is not added if the network delivers in bursts', () => {
    expect(advise({ waitMs: step => (step % 8 === 0 ? 5_000 : 0) })).toBe(0)
  })

  it('is not added while the coordinator is busy with other work', () => {
    expect(advise({ threadCount: 3, searchShare: 0.1 })).toBe(3)
  })
})
