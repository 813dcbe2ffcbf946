import { describe, expect, it } from 'vitest'
import type { DirectoryChoice } from '../../../../broker-core/broker/replicas/directory-choices.ts'
import { LogDirectories } from '../../../../broker-core/broker/replicas/log-directories.ts'
import { ReplicaRecovery } from '../../../../broker-core/broker/replicas/replica-recovery.ts'
import { ReplicaMoves } from '../../../../broker-core/broker/replicas/replica-moves.ts'
import { ReplicaAssignment, type LeadershipChange } from '../../../../broker-core/broker/replicas/replica-assignment.ts'
import type { MetadataDelta, MetadataImage, PartitionImage, TopicImage } from '../../../../broker-core/broker/controller/image.ts'
import { FollowerLoop } from '../../../../broker-core/broker/replication/follower-loop.ts'
import { Followers } from '../../../../broker-core/broker/replication/followers.ts'
import { Replicas } from '../../../../broker-core/broker/replication/replicas.ts'
import { MoveThrottle } from '../../../../broker-core/broker/server/quotas/move-throttle.ts'
import { fileRules, type FileRules } from '../../../helpers/simulation/file-rules.ts'
import { SimulatedDisk } from '../../../helpers/simulation/sim-disk.ts'
import { batchOf, limitByHand } from '../replication/replica-world.ts'
import { imageOf, partitionOf, topicOf } from '../../../helpers/data/metadata-images.ts'
import { append, openTestDirectory, readAll, testStorage, text } from '../../../helpers/fakes/storage-env.ts'

const idA = 'AAAAAAAAAAAAAAAAAAAAAw'
const idB = 'AAAAAAAAAAAAAAAAAAAABA'

/** Broker 1 with real logs on a disk in memory; its follower loops never reach a leader. */
function world(unopened: readonly string[] = [], env = testStorage(), otherPaths: readonly string[] = []) {
  const directory = openTestDirectory(env)
  const others = otherPaths.map(path => openTestDirectory(env, { path }))
  const directories = new LogDirectories([directory, ...others], env.disk, { unopened })
  const replicas = new Replicas()
  const changes: string[] = []
  const followed: string[] = []
  const chosen: string[] = []
  const followers = new Followers(leaderId => {
    const loop = new FollowerLoop(
      {
        clock: env.clock,
        timers: env.timers,
        logger: env.logger,
        limit: limitByHand(),
        connect: () => new Promise(() => {}),
        bug: error => {
          throw error
        },
      },
      { leaderId, maxWaitMs: 500, minBytes: 1, partitionMaxBytes: 1, responseMaxBytes: 1, backoffMs: 1000 },
    )
    const follow = loop.follow.bind(loop)
    loop.follow = (partition, leaderEpoch) => {
      followed.push(`${partition.topic}-${partition.partition}@${leaderId}/${leaderEpoch}`)
      follow(partition, leaderEpoch)
    }
    return loop
  })
  let image: MetadataImage = imageOf([])
  const layers = { nodeId: 1, given: new Map(), image: () => image }
  const bug = (error: unknown) => {
    throw error
  }
  const directoryChosen = ({ partition, directoryId }: DirectoryChoice) => void chosen.push(`${partition} ${directoryId}`)
  const { clock, logger, timers } = env
  const moves = new ReplicaMoves({
    brokerId: 1,
    directories,
    replicas,
    clock,
    timers,
    logger,
    directoryChosen,
    bug,
    throttle: new MoveThrottle(layers, clock.monotonicMs),
    configOf: () => ({}),
    directoryIdInMetadata: () => others.at(-1)?.directoryId,
  })
  const assignment = new ReplicaAssignment({
    nodeId: 1,
    replicas,
    followers,
    directories,
    moves,
    recovery: new ReplicaRecovery({ nodeId: 1, env, reportLogEnds: () => {} }),
    layers,
    logger: env.logger,
    partitionPorts: {
      clock: env.clock,
      timers: env.timers,
      logger: env.logger,
      replicaLagTimeMaxMs: 30_000,
      isrChannel: { alterIsr: () => new Promise(() => {}) },
      brokers: { activeEpochOf: () => 1, isAlive: () => true },
      storageFailed: () => {},
    },
    directoryChosen,
    bug,
    leadershipChanged({ replica, leaderEpoch, isLeader }: LeadershipChange) {
      changes.push(`${replica.topic}-${replica.partition}/${leaderEpoch} ${isLeader ? 'leads' : 'resigns'}`)
    },
  })
  const apply = (
    topics: readonly TopicImage[],
    more: Partial<MetadataDelta> = {},
    configs: MetadataImage['configs'] = image.configs,
  ) => {
    const previous = image
    image = imageOf(topics, { configs })
    const deletedTopics = [...previous.topicsById.values()].filter(topic => !image.topicsById.has(topic.topicId))
    assignment.apply({
      previous,
      next: image,
      changedTopicIds: new Set(image.topicsById.keys()),
      deletedTopics,
      changedConfigKeys: new Set(),
      brokersChanged: false,
      featuresChanged: false,
      quotasChanged: false,
      ...more,
    })
  }
  const taken = () => {
    const told = [...changes]
    changes.length = 0
    return told
  }
  return { env, directory, directories, moves, replicas, assignment, apply, taken, followed, chosen, imageNow: () => image }
}
const led = (partition: number, more: Partial<PartitionImage> = {}) => partitionOf(partition, { leader: 1, ...more })
const followedAt2 = (partition: number, more: Partial<PartitionImage> = {}) => partitionOf(partition, { leader: 2, ...more })

describe('the replicas of a broker follow the metadata', () => {
  it.each([
    ['reassigned to others', [topicOf('a', idA, [partitionOf(0, { leader: 2, replicas: [2, 3] })])], 'NOT_LEADER_OR_FOLLOWER'],
    ['deleted', [], 'UNKNOWN_TOPIC_OR_PARTITION'],
  ] as const)(
    'PROD-10: a write that waits for a partition that is %s gets the right error, not one about a disk',
    (_, topics, told) => {
      const { apply, replicas } = world()
      apply([topicOf('a', idA, [led(0)])])
      const replica = replicas.get('a', 0)!
      const outcome = replica.append(batchOf('a'), { origin: 'client', requiresIsr: true })
      expect(replica.acknowledgement(0, replica.leaderEpoch)).toBe('waiting')
      apply(topics)
      expect([outcome.ok, replica.acknowledgement(0, replica.leaderEpoch)]).toEqual([true, told])
    },
  )

  it('a new topic gets logs and roles where this broker is a replica', () => {
    const { apply, replicas, directory, taken, followed } = world()
    apply([topicOf('a', idA, [led(0), followedAt2(1), partitionOf(2, { leader: 2, replicas: [2, 3] })])])
    expect([...directory.logs()].map(log => `${log.topic}-${log.partition}`).sort()).toEqual(['a-0', 'a-1'])
    expect(replicas.get('a', 0)?.isLeader).toBe(true)
    expect(replicas.getById(idA, 1)?.isLeader).toBe(false)
    expect(replicas.get('a', 2)).toBeUndefined()
    expect(taken()).toEqual(['a-0/4 leads'])
    expect(followed).toEqual(['a-1@2/4'])
  })

  it('DISK-38, KIP-858: a replica in a directory that could not be opened is not created again while the directory is configured', () => {
    const { apply, replicas, directory, chosen } = world(['other-disk'])
    const elsewhere = { directories: ['AAAAAAAAAAAAAAAAAAAAzA', idB, idB] }
    apply([topicOf('a', idA, [led(0, elsewhere), led(1, { directories: [directory.directoryId, idB, idB] }), led(2)])])
    expect([...directory.logs()].map(log => log.partition).sort((a, b) => a - b)).toEqual([1, 2])
    expect([0, 1, 2].map(partition => replicas.isUnopenable(idA, partition))).toEqual([true, false, false])
    apply([topicOf('a', idA, [partitionOf(0, { ...elsewhere, leader: 2, replicas: [2, 3], partitionEpoch: 10 })])])
    expect(replicas.isUnopenable(idA, 0)).toBe(false)
    expect(chosen).toEqual([])
  })

  it('KIP-858: a replaced disk is reported; otherwise the replica would be unavailable forever', () => {
    const { apply, directory, chosen } = world()
    apply([
      topicOf('a', idA, [
        led(0, { directories: [idB, idB, idB] }),
        led(1, { directories: [directory.directoryId, idB, idB] }),
        led(2),
      ]),
    ])
    expect([...directory.logs()].map(log => log.partition).sort((a, b) => a - b)).toEqual([0, 1, 2])
    expect(chosen).toEqual([`0 ${directory.directoryId}`])
  })

  it('leadership starts and ends with newer epochs, and each change is reported once', () => {
    const { apply, taken, followed } = world()
    apply([topicOf('a', idA, [led(0)])])
    apply([topicOf('a', idA, [led(0, { isr: [1], partitionEpoch: 10 })])])
    expect(taken()).toEqual(['a-0/4 leads'])
    apply([topicOf('a', idA, [led(0, { leaderEpoch: 5, partitionEpoch: 11 })])])
    expect(taken()).toEqual(['a-0/5 leads'])
    apply([topicOf('a', idA, [followedAt2(0, { leaderEpoch: 6, partitionEpoch: 12 })])])
    expect(taken()).toEqual(['a-0/5 resigns'])
    expect(followed).toEqual(['a-0@2/6'])
    apply([topicOf('a', idA, [partitionOf(0, { leader: -1, leaderEpoch: 7, partitionEpoch: 13 })])])
    apply([topicOf('a', idA, [led(0, { leaderEpoch: 8, partitionEpoch: 14 })])])
    expect(taken()).toEqual(['a-0/8 leads'])
  })

  it('META-06: a deleted topic is gone at once, and a new one of the same name starts empty beside it', () => {
    const { apply, replicas, directory, taken, env } = world()
    apply([topicOf('a', idA, [led(0)])])
    const before = replicas.get('a', 0)
    apply([topicOf('a', idB, [led(0)])])
    expect(taken()).toEqual(['a-0/4 leads', 'a-0/4 resigns', 'a-0/4 leads'])
    expect(before?.isOffline).toBe(true)
    expect(replicas.getById(idA, 0)).toBeUndefined()
    expect(replicas.get('a', 0)?.topicId).toBe(idB)
    expect(directory.log('a', 0)?.topicId).toBe(idB)
    expect(env.disk.list('data').filter(name => name.endsWith('-delete')).length).toBe(1)
  })

  it('LEAD-09: a replica that was moved away is deleted', () => {
    const { apply, replicas, directory, taken } = world()
    apply([topicOf('a', idA, [led(0)])])
    apply([topicOf('a', idA, [partitionOf(0, { leader: 2, replicas: [2, 3], leaderEpoch: 5, partitionEpoch: 10 })])])
    expect(taken()).toEqual(['a-0/4 leads', 'a-0/4 resigns'])
    expect(replicas.get('a', 0)).toBeUndefined()
    expect(directory.log('a', 0)).toBeUndefined()
  })

  it('META-09: configuration reaches the log and the partition at once', () => {
    const { apply, replicas } = world()
    apply([topicOf('a', idA, [led(0, { isr: [1, 2] })])])
    expect(replicas.get('a', 0)?.isUnderMinIsr).toBe(false)
    const configs = new Map([['2:a', new Map([['min.insync.replicas', '3']])]])
    apply([topicOf('a', idA, [led(0, { isr: [1, 2] })])], { changedConfigKeys: new Set(['2:a']) }, configs)
    expect(replicas.get('a', 0)?.isUnderMinIsr).toBe(true)
    const wide = new Map([['4:', new Map([['min.insync.replicas', '2']])]])
    apply([topicOf('a', idA, [led(0, { isr: [1, 2] })])], { changedConfigKeys: new Set(['2:a', '4:']) }, wide)
    expect(replicas.get('a', 0)?.isUnderMinIsr).toBe(false)
  })

  it('after a start, assigned logs are opened from disk and others are set aside', () => {
    const first = world()
    first.apply([topicOf('a', idA, [led(0)]), topicOf('b', idB, [led(0)])])
    const { assignment, directory, env, replicas, taken } = first
    for (const topic of ['a', 'b']) {
      const replica = replicas.get(topic, 0)
      if (replica !== undefined) replicas.remove(replica)
    }
    taken()
    void assignment.applyAll(imageOf([topicOf('a', idA, [led(0, { leaderEpoch: 9 })])]))
    expect(taken()).toEqual(['a-0/9 leads'])
    expect(directory.log('b', 0)).toBeUndefined()
    expect(env.disk.list('data').filter(name => name.startsWith('b-0') && name.endsWith('-stray')).length).toBe(1)
  })

  it('DISK-38: replicas in a failed directory go offline and resign', () => {
    const { apply, assignment, replicas, taken, directory } = world()
    apply([topicOf('a', idA, [led(0), followedAt2(1)])])
    taken()
    assignment.directoryFailed(directory.path)
    expect(taken()).toEqual(['a-0/4 resigns'])
    expect(replicas.get('a', 0)?.accessRefusal(-1, false)).toBe('KAFKA_STORAGE_ERROR')
    expect(replicas.get('a', 1)?.isOffline).toBe(true)
  })

  it('a stop ends all roles and leaves the logs as they are', () => {
    const { apply, assignment, directory, taken } = world()
    apply([topicOf('a', idA, [led(0), led(1)])])
    taken()
    assignment.resignAll()
    expect(taken().sort()).toEqual(['a-0/4 resigns', 'a-1/4 resigns'])
    expect([...directory.logs()].length).toBe(2)
  })
})

describe('topics whose names differ only in case', () => {
  const lower = topicOf('orders', idA, [led(0)])
  const upper = topicOf('Orders', idB, [led(0)])

  function createStorage(rules: FileRules = fileRules.macos) {
    const env = testStorage()
    return { ...env, disk: new SimulatedDisk(env.random.fraction, env.clock.nowMs, rules) }
  }

  /** Starts on a directory `orders-0` that has one record, and whose `partition.metadata` has this id. */
  function startOnOldLog(topicId: string, topics: readonly TopicImage[]) {
    const env = createStorage()
    const before = openTestDirectory(env)
    append(before.createLog({ topic: 'orders', partition: 0, topicId, config: {} }), [{ value: 'old' }])
    before.log('orders', 0)?.advanceHighWatermark(1)
    before.close(1)
    const broker = world([], env)
    void broker.assignment.applyAll(imageOf(topics))
    broker.apply(topics, { changedTopicIds: new Set() })
    return broker
  }

  type Broker = ReturnType<typeof world>
  const readValues = ({ replicas }: Broker, topic: string) => {
    const replica = replicas.get(topic, 0)
    return replica === undefined ? 'offline' : readAll(replica.log).map(record => record.value)
  }
  const listProblems = ({ env }: Broker) => env.events.filter(event => /^(warn|error) /.test(event))
  const countStraysWithRecords = ({ env: { disk } }: Broker) =>
    disk.paths().filter(path => /-stray\/\d+\.log$/.test(path) && disk.sizeOf(path) > 0).length

  it.each([
    ['macos', 'offline', ['error log.names-collide']],
    ['linux', [], []],
  ] as const)('DISK-41: a twin that arrives later leaves the first topic alone on %s', (rules, twinValues, problems) => {
    const broker = world([], createStorage(fileRules[rules]))
    broker.apply([lower])
    append(broker.replicas.get('orders', 0)!.log, [{ value: 'first' }], {}, 4)
    broker.apply([lower, upper])
    broker.apply([lower, upper])
    expect([readValues(broker, 'orders'), readValues(broker, 'Orders')]).toEqual([['first'], twinValues])
    expect(listProblems(broker)).toEqual(problems)
    broker.apply([upper], { changedTopicIds: new Set() })
    expect(readValues(broker, 'Orders')).toEqual([])
    expect(broker.replicas.isUnopenable(idB, 0)).toBe(false)
  })

  it('META-06: Orders starts empty after orders was deleted, also while the broker was down', () => {
    const running = startOnOldLog(idA, [lower])
    running.apply([upper])
    const restarted = startOnOldLog(idA, [upper])
    expect([readValues(running, 'Orders'), readValues(restarted, 'Orders')]).toEqual([[], []])
    expect([...listProblems(running), ...listProblems(restarted)]).toEqual([])
  })

  it.each([idA, idB])('DISK-41: stored twins are offline, and retention skips their directory (topic id %s)', topicId => {
    const broker = startOnOldLog(topicId, [topicOf('orders', idA, [led(0), led(1)]), upper])
    expect([idA, idB].map(id => broker.replicas.isUnopenable(id, 0))).toEqual([true, true])
    expect(broker.replicas.get('orders', 1)?.isLeader).toBe(true)
    expect(listProblems(broker)).toEqual(['error log.names-collide'])
    broker.env.advance(30 * 86_400_000)
    broker.directory.runRetention()
    expect(readAll(broker.directory.log('orders', 0)!)).toHaveLength(1)
  })

  it.each([
    ['keeps a log with its name and id', idA, lower, ['old']],
    ['does not get a log with the other id', idB, lower, []],
    ['does not get a log with the other name', idB, upper, []],
    ['does not get the log of the deleted topic', idA, upper, []],
    ['sets its log aside if it follows', idA, topicOf('orders', idA, [followedAt2(0)]), []],
  ])('DISK-41: the topic that remains %s', (_, topicId, survivor, values) => {
    const broker = startOnOldLog(topicId, [survivor, survivor === upper ? lower : upper])
    broker.apply([survivor], { changedTopicIds: new Set() })
    expect(readValues(broker, survivor.name)).toEqual(values)
    expect(countStraysWithRecords(broker)).toBe(1 - values.length)
    expect(listProblems(broker).includes('warn log.set-aside')).toBe(values.length === 0)
  })

  it.each([
    ['macos', 'warn log.set-aside'],
    ['linux', 'warn log.truncated'],
  ] as const)(
    'DISK-41: a directory that a checkpoint lists under both names is set aside before recovery on %s',
    (rules, problem) => {
      const env = createStorage(fileRules[rules])
      const before = openTestDirectory(env)
      append(before.createLog({ topic: 'orders', partition: 0, topicId: idA, config: {} }), [{ value: 'old' }])
      before.abandon()
      const segment = env.disk.open('data/orders-0/00000000000000000000.log', 'write')
      segment.writeAt([text('overwritten')], 0)
      const checkpoint = env.disk.open('data/replication-offset-checkpoint', 'create')
      checkpoint.writeAt([text('0\n2\norders 0 1\nOrders 0 1\n')], 0)
      const broker = world([], env)
      expect(countStraysWithRecords(broker)).toBe(1)
      expect(listProblems(broker)).toEqual([problem])
    },
  )

  it('META-06, DISK-39: Orders starts empty while the directory of the deleted orders is still locked', () => {
    const broker = world([], createStorage({ ...fileRules.windows, scannedShare: 0 }))
    broker.apply([lower])
    append(broker.replicas.get('orders', 0)!.log, [{ value: 'old' }], {}, 4)
    broker.env.disk.hold('data/orders-0/00000000000000000000.log', 2_000)
    broker.apply([upper])
    append(broker.replicas.get('Orders', 0)!.log, [{ value: 'new' }], {}, 4)
    broker.env.advance(5_000)
    expect([readValues(broker, 'Orders'), listProblems(broker)]).toEqual([['new'], []])
    expect(broker.env.disk.list('data')).toContain('Orders-0')
  })

  it('DISK-41: twins on different brokers work', () => {
    const broker = startOnOldLog(idA, [
      topicOf('orders', idA, [led(0, { replicas: [1], isr: [1] })]),
      topicOf('Orders', idB, [followedAt2(0, { replicas: [2], isr: [2] })]),
    ])
    expect([readValues(broker, 'orders'), listProblems(broker)]).toEqual([['old'], []])
  })

  it('DISK-40: twins in different log directories work, and cannot be moved into the same one', () => {
    const broker = world([], createStorage(), ['second', 'third'])
    const { directories, env, moves } = broker
    directories.createLog({ topic: 'orders', partition: 0, topicId: idA, config: {} }, 'data')
    directories.createLog({ topic: 'Orders', partition: 0, topicId: idB, config: {} }, 'second')
    broker.apply([lower, upper])
    expect(moves.alter('data', 'Orders', 0)).toBe('KAFKA_STORAGE_ERROR')
    expect(['orders', 'Orders'].map(topic => moves.alter('third', topic, 0))).toEqual(['NONE', 'NONE'])
    env.advance(1_000)
    expect(['orders', 'Orders'].map(topic => directories.directoryOf(topic, 0))).toEqual(['third', 'second'])
    expect(directories.online.flatMap(directory => [...directory.futures()])).toEqual([])
    expect(listProblems(broker)).toEqual(['error log.directory-taken', 'error log.directory-taken'])
  })

  it('DISK-40: a log is not created in a directory that is not its own', () => {
    const broker = world([], createStorage())
    broker.apply([topicOf('__Cluster_Metadata', idB, [led(0)]), lower])
    expect(broker.replicas.isUnopenable(idB, 0)).toBe(true)
    expect(broker.env.disk.list(broker.directory.metadataLogPath)).toEqual([])
    expect([readValues(broker, 'orders'), listProblems(broker)]).toEqual([[], ['error log.directory-taken']])
  })
})
