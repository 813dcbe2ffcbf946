// The producer lab is an interactive lesson: a real producer sends generated orders to a practice cluster, while the user changes
// settings such as `linger.ms` and watches the batches and requests. This file has the lab's three calls, which start it, change its
// settings and follow one record through the producer. The `LabRoom` runs one lab at a time, and provides the cluster.
import { setTimeout as pause } from 'node:timers/promises'
import type { Handlers } from '../../../base/calls/handlers.ts'
import { FailureError } from '../../../contract/failure.ts'
import type { ProducerLabItem } from '../../../contract/views/lab-producer.ts'
import type { Lab, LabRoom } from '../lab-room.ts'
import type { RunTools } from '../../../local-cluster/run-tools.ts'
import type { ProducerLabSettings } from './load.ts'
import { ProducerRun } from './producer-run.ts'

export function producerLabHandlers(room: LabRoom): Pick<Handlers, 'labs.produce' | 'labs.changeProducer' | 'labs.followRecord'> {
  let currentRun: ProducerRun | undefined
  const requireRun = (): ProducerRun => {
    if (currentRun !== undefined) return currentRun
    throw new FailureError({ code: 'NOT_FOUND', message: 'The producer lab is not running.', hint: 'Open it, or run it again.' })
  }
  return {
    async *'labs.produce'(settings, { signal }) {
      let ownRun: ProducerRun | undefined
      const onStarted = (run: ProducerRun): void => {
        ownRun = run
        currentRun = run
      }
      try {
        yield* room.run(createProducerLab(settings, onStarted), signal)
      } finally {
        // A newer run may already have replaced this one.
        if (currentRun === ownRun) currentRun = undefined
      }
    },
    async 'labs.changeProducer'(settings) {
      await requireRun().change(settings)
      return null
    },
    async *'labs.followRecord'(_input, { signal }) {
      yield* requireRun().follow(signal)
    },
  }
}

/** Two for each broker, so that requests carry batches of several partitions. */
const partitions = 6
const topic = 'producer-lab'
const reportIntervalMs = 100
const sendIntervalMs = 10

/** Keeps a lab that is left running from filling the disk: old segments are deleted within seconds. */
const configs = {
  'segment.bytes': '4194304',
  'retention.bytes': '8388608',
  'file.delete.delay.ms': '1000',
}

/** Runs until it is cancelled. `onStarted` gets the run, so that its settings can be changed. */
function createProducerLab(settings: ProducerLabSettings, onStarted: (run: ProducerRun) => void): Lab<ProducerLabItem> {
  return async function* (tools) {
    const run = new ProducerRun(tools, { name: topic, leaders: await createTopic(tools) }, settings)
    await run.change(settings)
    onStarted(run)
    const sending = setInterval(() => run.send(), sendIntervalMs)
    try {
      for (;;) {
        await pause(reportIntervalMs, undefined, { signal: tools.signal })
        yield run.take()
      }
    } finally {
      clearInterval(sending)
    }
  }
}

/** Creates the topic and waits until every partition has a leader. Resolves with those leaders. */
async function createTopic({ admin, signal }: RunTools): Promise<readonly number[]> {
  await admin.createTopics([{ name: topic, numPartitions: partitions, replicationFactor: 3, configs }])
  for (;;) {
    const [description] = await admin.describeTopics([topic])
    const leaders = (description?.partitions ?? []).toSorted((a, b) => a.partition - b.partition).map(it => it.leader)
    if (leaders.length === partitions && leaders.every(leader => leader >= 0)) return leaders
    await pause(50, undefined, { signal })
  }
}
