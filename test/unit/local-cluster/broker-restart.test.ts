import { setImmediate } from 'node:timers/promises'
import { describe, expect, it } from 'vitest'
import { attemptsMax, hasFailedForGood } from '../../../src-main/local-cluster/brokers/broker-restart.ts'
import type { BrokerExit } from '../../../src-main/local-cluster/brokers/broker-runner.ts'
import { host } from './fake-host.ts'

describe('a broker that fails', () => {
  const diskFull: BrokerExit = { failure: 'no-space', cause: 'disk-full' }

  /** Starts the cluster, and lets broker 1 fail. */
  async function failedWith(exit: BrokerExit) {
    const made = host()
    await made.startAll()
    const runs = () => made.brokers.get('1') ?? []
    const fail = async (again: BrokerExit) => {
      runs().at(-1)?.fail(new Error(again.failure))
      runs().at(-1)?.end(again)
      await setImmediate()
    }
    const serve = async () => {
      runs().at(-1)?.serve()
      await setImmediate()
    }
    await fail(exit)
    return { ...made, runs, fail, serve, view: () => made.cluster.view.value.brokers[0] }
  }

  it('restarts when the disk has space again, also if it fills again during the start', async () => {
    const { disk, fail, passSeconds, runs, serve, view } = await failedWith(diskFull)
    for (const run of [1, 2]) {
      disk.freeBytes = 0
      await passSeconds(20)
      expect(view()).toMatchObject({ state: 'failed', restart: 'pending', failure: 'the disk is full' })
      expect(runs()).toHaveLength(run)
      disk.freeBytes = 1e9
      await passSeconds(1)
      expect(runs()).toHaveLength(run + 1)
      await (run === 1 ? fail(diskFull) : serve())
    }
    expect(view()).toMatchObject({ state: 'running', restart: undefined, failure: null })
  })

  it('is tried once on a disk that stays full, and then waits without a limit', async () => {
    const { disk, fail, passSeconds, runs, view } = await failedWith(diskFull)
    disk.freeBytes = 0
    await passSeconds(31)
    await fail(diskFull)
    await passSeconds(10_000)
    expect([runs().length, view()?.restart]).toEqual([2, 'pending'])
  })

  it.each([
    [59, 'abandoned'],
    [60, 'pending'],
  ])('and runs for %i s after each of many restarts is %s', async (seconds, restart) => {
    const { fail, passSeconds, serve, view } = await failedWith(diskFull)
    for (let attempt = 0; attempt < attemptsMax; attempt++) {
      await passSeconds(30)
      await serve()
      await passSeconds(seconds)
      await fail(diskFull)
    }
    expect(view()?.restart).toBe(restart)
  })

  it.each([
    ['a fault', 'fault', 'cancelled'],
    ['a bug', undefined, 'abandoned'],
  ] as const)('stays down after %s', async (_, cause, restart) => {
    const { passSeconds, view } = await failedWith({ failure: 'failed', cause })
    await passSeconds(100)
    expect(view()).toMatchObject({ state: 'failed', restart })
  })

  it.each<[string, (cluster: ReturnType<typeof host>['cluster']) => Promise<void>]>([
    ['it is stopped', cluster => cluster.broker(1).stop(0)],
    ['it is killed', cluster => cluster.broker(1).kill()],
    ['it is emptied', cluster => cluster.members.empty(1)],
    ['the cluster is stopped', cluster => cluster.stop()],
    ['the cluster is killed', cluster => cluster.kill()],
  ])('stays down if %s while its restart is pending', async (_, action) => {
    const { cluster, passSeconds, view } = await failedWith(diskFull)
    await action(cluster)
    await passSeconds(100)
    expect(view()).toMatchObject({ state: 'failed', restart: 'cancelled' })
  })

  it('does not come back beside its successor after a reset', async () => {
    const { cluster, passSeconds, runs } = await failedWith(diskFull)
    void cluster.reset()
    await passSeconds(100)
    expect(runs()).toHaveLength(2)
  })

  it('is not restarted if it has never been running', async () => {
    const { brokers, cluster, passSeconds } = host()
    void cluster.start()
    brokers.get('1')?.[0]?.end(diskFull)
    await passSeconds(100)
    expect(cluster.view.value.brokers[0]).toMatchObject({ state: 'failed', restart: undefined })
  })

  it('ends a cluster of two voters alone', () => {
    expect(hasFailedForGood([{ isVoter: true, restart: 'abandoned' }, { isVoter: true }])).toBe(true)
  })

  it('ends the cluster only together with a majority of the voters', async () => {
    const { brokers, cluster } = await failedWith({ failure: 'a bug' })
    expect(hasFailedForGood(cluster.view.value.brokers)).toBe(false)
    brokers.get('2')?.[0]?.end({ failure: 'a bug' })
    await setImmediate()
    expect(hasFailedForGood(cluster.view.value.brokers)).toBe(true)
  })
})
