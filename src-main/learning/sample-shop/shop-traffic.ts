// The traffic of the sample shop, which is the built-in demo application. It generates orders at a given rate, and each order results in
// records for several topics and a payment, which is produced in a transaction. One service, the click tracker, is misconfigured on
// purpose, so that the doctor (the app's diagnosis of clusters and clients) has something to report.
import type { KafkaClient } from '../../../broker-core/client/kafka-client.ts'
import { KafkaProducer } from '../../../broker-core/client/producer/producer.ts'
import { closeQuietly } from '../../base/scheduling/async.ts'
import { toFailure } from '../../base/failures.ts'
import type { SampleShopView } from '../../contract/views/cluster.ts'
import { serializePayment, shopEvents, unprintableShipment, type Payment, type ShopRecord } from './shop-records.ts'
import type { ShopNames } from './shop-topics.ts'
import { startShopConsumers, type ShopConsumers } from './shop-consumers.ts'
import { seededRandom } from '../../base/random.ts'
import type { ShopShareGroup } from './shop-share-group.ts'

/** The services that produce without transactions, each with its own client id. */
interface ShopProducers {
  /** Passes the record to the service that owns its topic. Resolves to false if that service dropped it. */
  send(record: ShopRecord): Promise<boolean>
  stop(): Promise<void>
}

const goodConfig = { 'linger.ms': 50 } as const
/** The click tracker's config. It has no retries, so it never writes duplicates: the doctor should report risks, but no actual harm. */
const riskyConfig = { acks: 1, 'enable.idempotence': false, retries: 0, 'linger.ms': 0 } as const

/** The tracker also keeps refreshing its topic's metadata, which is cheap and triggers a hint from the doctor on any machine. */
const metadataRefreshIntervalMs = 200

/** From this many orders per second, batches are large enough for compression to pay off. */
const compressionRateMin = 100

function startShopProducers(
  serviceClient: (clientId: string) => KafkaClient,
  names: ShopNames,
  rate: () => number,
): ShopProducers {
  const web = serviceClient('shop-web')
  const warehouse = serviceClient('warehouse')
  const tracker = serviceClient('click-tracker')
  const createProducers = (client: KafkaClient) => ({
    plain: new KafkaProducer(goodConfig, client),
    compressing: new KafkaProducer({ ...goodConfig, 'compression.type': 'gzip', 'compression.gzip.level': 1 }, client),
  })
  const webProducers = createProducers(web)
  const warehouseProducers = createProducers(warehouse)
  const trackerProducer = new KafkaProducer(riskyConfig, tracker)
  const sendInTurn = createSerialSender()
  const refreshMetadata = () => tracker.refresh([names.topic('page-views')], { timeoutMs: 1_000 }).catch(() => undefined)
  const refreshTimer = setInterval(() => void refreshMetadata(), metadataRefreshIntervalMs)
  return {
    async send(record) {
      // `names` maps the shop's topics to their names in this cluster, which may have a prefix.
      const recordInCluster = { ...record, topic: names.topic(record.topic) }
      if (record.topic === 'page-views') return await sendInTurn(() => trackerProducer.send(recordInCluster))
      const { plain, compressing } = record.topic === 'shipments' ? warehouseProducers : webProducers
      await (rate() < compressionRateMin ? plain : compressing).send(recordInCluster)
      return true
    },
    async stop() {
      clearInterval(refreshTimer)
      await Promise.allSettled(
        [...Object.values(webProducers), ...Object.values(warehouseProducers), trackerProducer].map(it => it.close()),
      )
      await Promise.all([web, warehouse, tracker].map(client => closeQuietly(client)))
    },
  }
}

/** When this many of the tracker's records are queued, further ones are dropped, so that a high order rate causes no flood of requests. */
const queuedMax = 30

/** Returns a function that runs each send only after the previous one has ended. It resolves to whether the record was written. */
function createSerialSender(): (send: () => Promise<unknown>) => Promise<boolean> {
  let lastSend = Promise.resolve(true)
  let queued = 0
  return async send => {
    if (queued >= queuedMax) return false
    queued += 1
    lastSend = lastSend.then(send).then(
      () => true,
      () => false,
    )
    return await lastSend.finally(() => (queued -= 1))
  }
}

const orderIntervalMs = 100
const statusIntervalMs = 500
const poisonRecordIntervalMs = 300_000
/** The number of records in flight. Beyond it, the shop waits for the cluster instead of filling the memory. */
const inFlightMax = 20_000

export interface ShopTraffic {
  /** Starts or stops the shop's consumers. */
  read(isReading: boolean): Promise<void>
  stop(): Promise<void>
  /** Disconnects all clients first, so that none of them reaches the cluster again. */
  abandon(): void
}

interface TrafficSources {
  /** Returns the next order number. */
  readonly nextOrder: () => number
  /** Creates the client of one of the shop's services. */
  readonly serviceClient: (clientId: string) => KafkaClient
  readonly names: ShopNames
  readonly shareGroup: ShopShareGroup | undefined
  readonly schemaId: Promise<number | undefined>
  readonly nowMs: () => number
}

interface TrafficControl {
  /** Whether the consumers start too. */
  readonly isReading: boolean
  /** Returns the current number of orders per second. */
  readonly rate: () => number
  /** Updates the shop's status in the UI. */
  readonly change: (patch: Partial<SampleShopView>) => void
}

/** Starts the shop's producers and consumers. */
export function openTraffic(sources: TrafficSources, control: TrafficControl): ShopTraffic {
  const { nowMs, nextOrder, names, shareGroup, schemaId } = sources
  const clients = new Map<string, KafkaClient>()
  const serviceClient = (clientId: string) => {
    const client = sources.serviceClient(clientId)
    clients.set(clientId, client)
    return client
  }
  const producers = startShopProducers(serviceClient, names, control.rate)
  const counts = { produced: 0, inFlight: 0, failure: undefined as unknown }
  const paymentClient = serviceClient('payment-service')
  const payments = startPayments({
    client: paymentClient,
    topic: names.topic('payments'),
    schemaId,
    onProduced: count => {
      counts.produced += count
    },
    failed: error => {
      counts.failure = error
    },
  })
  const orders = createOrderSource({ producers, payments, nowMs, nextOrder }, counts)
  const timers = [
    setInterval(() => orders.make(control.rate()), orderIntervalMs),
    setInterval(() => {
      const failure = counts.failure === undefined ? null : toFailure(counts.failure)
      control.change({ recordsProduced: counts.produced, failure })
    }, statusIntervalMs),
  ]
  const failed = (error: unknown) => {
    counts.failure = error
  }
  // A poison record is one that the share group can never process. It is sent only if the group has a dead-letter topic, because it
  // would otherwise be lost.
  const sendPoisonRecord = () => producers.send(unprintableShipment(`R-${nextOrder()}`, nowMs())).catch(failed)
  if (shareGroup?.deadLetterTopic !== undefined) timers.push(setInterval(() => void sendPoisonRecord(), poisonRecordIntervalMs))
  const startConsumers = () => startShopConsumers({ serviceClient, names, shareGroup, ordersPerSecond: control.rate, failed })
  let consumers: ShopConsumers | undefined = control.isReading ? startConsumers() : undefined
  async function stop(): Promise<void> {
    for (const timer of timers) clearInterval(timer)
    await Promise.all([consumers?.stop('at once'), payments.stop()])
    await Promise.all([producers.stop(), closeQuietly(paymentClient)])
  }
  return {
    stop,
    abandon() {
      for (const client of clients.values()) void closeQuietly(client)
      // Records that are still queued fail in the background, which can take until their delivery timeout.
      stop().catch(() => undefined)
    },
    async read(isReading) {
      // Stopping `in order` gives the consumers time to commit and leave their groups.
      const leavingConsumers = isReading ? undefined : consumers
      if (isReading) consumers ??= startConsumers()
      else consumers = undefined
      await leavingConsumers?.stop('in order')
    },
  }
}

interface OrderTools {
  readonly producers: ShopProducers
  readonly payments: ShopPayments
  readonly nextOrder: () => number
  readonly nowMs: () => number
}

/** Each call of `make` produces the orders that have become due since the last call. The results of the sends update `counts`. */
function createOrderSource(
  { producers, payments, nowMs, nextOrder }: OrderTools,
  counts: { produced: number; inFlight: number; failure: unknown },
) {
  const random = seededRandom(nowMs())
  let dueOrders = 0
  let lastMs = performance.now()
  return {
    make(ordersPerSecond: number) {
      const atMs = performance.now()
      // At most one second's worth of orders can accumulate.
      dueOrders = Math.min(dueOrders + ((atMs - lastMs) / 1_000) * ordersPerSecond, ordersPerSecond)
      lastMs = atMs
      for (; dueOrders >= 1 && counts.inFlight < inFlightMax; dueOrders -= 1) {
        const { records, payment } = shopEvents(nextOrder(), nowMs(), random)
        payments.add(payment)
        for (const record of records) {
          counts.inFlight += 1
          producers.send(record).then(
            isWritten => {
              if (isWritten) counts.produced += 1
              counts.inFlight -= 1
              if (isWritten) counts.failure = undefined
            },
            (error: unknown) => {
              counts.failure = error
              counts.inFlight -= 1
            },
          )
        }
      }
    },
  }
}

const transactionIntervalMs = 1_000
const paymentsPerTransactionMax = 200
/** The number of waiting payments. Beyond it, the oldest are dropped to limit the memory. */
const waitingMax = 5_000
/** One in this many transactions is aborted. */
const abortEvery = 8
const retryDelayMs = 5_000

/** Produces payments in transactions. Some are aborted, to show what read_committed consumers do not see. */
interface ShopPayments {
  add(payment: Payment): void
  stop(): Promise<void>
}

interface PaymentsOptions {
  readonly client: KafkaClient
  readonly topic: string
  /** The id of their schema, if there is a registry. Payments wait for it, so that all are written alike. */
  readonly schemaId: Promise<number | undefined>
  readonly onProduced: (count: number) => void
  readonly failed: (error: unknown) => void
}

function startPayments(options: PaymentsOptions): ShopPayments {
  let waiting: Payment[] = []
  const stopping = new AbortController()
  /** Ends the current pause early. */
  let wake = () => {}
  const pause = (ms: number) =>
    new Promise<void>(resolve => {
      const timer = setTimeout(resolve, ms)
      wake = () => {
        clearTimeout(timer)
        resolve()
      }
    })
  const loop = async () => {
    const schemaId = await options.schemaId
    let producer: KafkaProducer | undefined
    for (let round = 1; !stopping.signal.aborted; round += 1) {
      await pause(transactionIntervalMs)
      const payments = waiting.splice(0, paymentsPerTransactionMax)
      if (payments.length === 0) continue
      try {
        producer ??= new KafkaProducer({ 'transactional.id': 'shop-payments', 'compression.type': 'gzip' }, options.client)
        const isAborted = round % abortEvery === 0
        await produceInTransaction(producer, { topic: options.topic, schemaId }, payments, isAborted)
        options.onProduced(payments.length)
      } catch (error) {
        options.failed(error)
        // A new producer of the same id fences the old one and aborts what it left open.
        await producer?.close().catch(() => undefined)
        producer = undefined
        await pause(retryDelayMs)
      }
    }
    await producer?.close().catch(() => undefined)
  }
  const running = loop()
  return {
    add(payment) {
      waiting.push(payment)
      if (waiting.length > waitingMax) waiting = waiting.slice(-waitingMax / 2)
    },
    async stop() {
      stopping.abort()
      wake()
      await running
    },
  }
}

async function produceInTransaction(
  producer: KafkaProducer,
  { topic, schemaId }: { readonly topic: string; readonly schemaId: number | undefined },
  payments: readonly Payment[],
  isAborted: boolean,
): Promise<void> {
  producer.beginTransaction()
  await Promise.all(
    payments.map(payment =>
      producer.send({ topic, key: payment.key, value: serializePayment(payment, schemaId), timestamp: payment.atMs }),
    ),
  )
  if (isAborted) await producer.abortTransaction()
  else await producer.commitTransaction()
}
