// An experiment for learners: they predict the result by picking one of `choices`, and each of the `variants` is then run against a real
// cluster. `stage` provides the clients and shows the reported steps. `basis` lists the documented rules and KIPs behind the explanations.
import { experiment, type Stage } from './experiment.ts'
import {
  accept,
  waitForMembers,
  setUpShareGroup,
  inFlight,
  nextRecord,
  orderAt,
  sharedTopic,
  startShareMember,
  reportDelivery,
} from './share-group.ts'

const lockMs = 2_000
const shortLockNote = 'share.record.lock.duration.ms is 2,000. The default is 30 seconds.'

interface Settings {
  /** What happens to the member Ada once she has the record. */
  readonly ada: 'crashes' | 'silent' | 'slow'
}

/** How the record passed from Ada to the other member, Ben. */
interface Handover {
  /** From Ada's delivery to Ben's. */
  readonly afterMs: number
  readonly deliveryCount: number
  readonly hasLockRunOut: boolean
  /** The error code for Ada's late acknowledgement, if there was one. */
  readonly errorCode: string | null
}

export const dyingWorker = experiment({
  name: 'dying-worker',
  area: 'queues',
  title: 'What if a member dies with a record?',
  question:
    'Ada and Ben are members of a share group. Ada gets an order, and never acknowledges it. Ben is idle. When does he get the order?',
  choices: { 'at-once': 'Immediately', lock: 'When its lock expires', session: 'After Ada’s session timeout' },
  actors: ['Ada', 'Broker', 'Ben'],
  variants: [
    {
      title: 'Her process crashes',
      setting: `Ada’s process ends, so her connections close. ${shortLockNote}`,
      why: 'When a member’s connection closes, the broker releases the records that it holds. Nobody has to wait for the lock.',
      settings: { ada: 'crashes' },
    },
    {
      title: 'She goes silent',
      setting: `Ada’s connections stay open, but nothing gets through, as when her machine loses power. ${shortLockNote}`,
      why: 'The broker cannot tell a dead member from a busy one, so it waits until the lock expires. It does not wait for her session timeout.',
      settings: { ada: 'silent' },
    },
    {
      title: 'She is only slow',
      setting: `Ada is running, but her processing outlasts the lock. ${shortLockNote}`,
      why: 'Heartbeats do not extend a lock. Both members processed the order, and Ada’s acknowledgement was rejected because the order was no longer hers. For long work, choose a longer lock, or renew it.',
      settings: { ada: 'slow' },
    },
  ],
  why: 'A record is not done until a member accepts it. The broker cannot know how far Ada got, so processing must be idempotent: a share group delivers at least once.',
  basis: ['SH-02', 'SH-04', 'SH-09', 'SH-12', 'SH-14', 'SH-17', 'KIP-932', 'KIP-1222'],

  async run(stage: Stage, settings: Settings): Promise<Handover> {
    await setUpShareGroup(stage, { 'share.record.lock.duration.ms': String(lockMs) })
    const ada = startShareMember(stage, 'Ada')
    const ben = startShareMember(stage, 'Ben')
    await Promise.all([
      waitForMembers(stage, 2),
      stage.producer({ 'linger.ms': 0 }).send({ topic: sharedTopic, value: orderAt(0) }),
    ])
    const adasDelivery = await nextRecord(stage, ada)
    const startMs = performance.now()
    await reportDelivery(stage, ada, [adasDelivery])
    if (settings.ada === 'crashes') ada.kill()
    if (settings.ada === 'silent') await stage.brokers.faults.add({ client: ada.name, silent: true })
    stage.report({ actor: 'Ada', ...adasFailureReports[settings.ada] })

    const bensDelivery = await nextRecord(stage, ben)
    const afterMs = performance.now() - startMs
    const { workers: members } = await inFlight(stage)
    const hasLockRunOut = members.some(({ clientId, expired: expiredLocks }) => clientId === ada.name && expiredLocks > 0)
    stage.report({ actor: 'Broker', text: hasLockRunOut ? 'Ada’s lock has expired' : 'The broker has released Ada’s order' })
    await reportDelivery(stage, ben, [bensDelivery])
    const errorCode = settings.ada === 'slow' ? await accept(stage, ada, adasDelivery) : null
    await accept(stage, ben, bensDelivery)
    return { afterMs, deliveryCount: bensDelivery.deliveryCount, hasLockRunOut, errorCode }
  },

  conclude({ afterMs, deliveryCount, hasLockRunOut, errorCode }) {
    const summary = `Ben got the order ${(afterMs / 1000).toFixed(2)} s after Ada, as delivery ${deliveryCount}.`
    return {
      choice: hasLockRunOut ? 'lock' : 'at-once',
      text: errorCode === null ? summary : `${summary} Ada got ${errorCode}.`,
    }
  },
})

const adasFailureReports = {
  crashes: { text: 'Ada crashes, and her connections close', tone: 'bad', isDown: true },
  silent: { text: 'Ada goes silent', tone: 'bad', isDown: true },
  slow: { text: 'Ada is still processing', tone: 'warn' },
} as const
