import type { FollowedRecord } from '../../../../src-main/contract/views/lab-producer.ts'
import {
  formatBytes,
  formatCount,
  formatCountShort,
  formatDuration,
  formatRate,
  plural,
  pluralRate,
} from '../../../../src-main/shared/text/numbers.ts'

/** What happened to the followed record at a stage that it has reached. */
type Reached<Stage extends keyof FollowedRecord> = NonNullable<FollowedRecord[Stage]>

/**
 * UI text for the producer lab, which animates how records pass through a producer and lets the user follow one of them stage by stage.
 * A pair of strings is a title and its explanation. A `Basis` comment cites the sources for the text below it.
 */
export const texts = {
  title: 'Producer lab',
  answers: 'What happens to a record between send() and the broker?',
  scene: 'Path of the records',
  starting: 'Starting the brokers…',
  ended: 'The application has stopped',
  away: 'Stopped because this page was not visible.',
  again: 'Run again',
  follow: 'Follow one record',
  notFollowed: 'No record could be followed',
  heldBack: 'buffer.memory is full: send() is blocking',

  // Basis: KIP-480, KIP-794, KIP-1030, ProducerConfig, RecordAccumulator
  situations: {
    label: 'Try',
    slow: [
      'Slow motion',
      'Records gather in batches. A batch is sent when it is full or linger.ms has elapsed, along with the other batches for its broker.',
    ],
    hurried: [
      'Send immediately',
      'With linger.ms=0 batches are sent as soon as possible: many requests, with few records in each.',
    ],
    lingering: ['Linger', 'With linger.ms=100 batches have time to fill: fewer, fuller requests.'],
    distant: ['High latency', 'With one request in flight to each broker, batches queue up. Allow more.'],
  },

  // Basis: KafkaProducer
  stages: {
    program: ['Application', 'calls send()'],
    interceptor: ['Interceptor', 'may change it'],
    serializer: ['Serializer', 'converts to bytes'],
    partitioner: ['Partitioner', 'picks a partition'],
    accumulator: ['Accumulator', 'one queue of batches for each partition'],
    sender: ['Sender', 'requests in flight'],
    broker: ['Brokers', 'records in each partition'],
  },
  perSecond: formatRate,
  /** A lane is the accumulator's queue of batches for one partition. */
  laneFill: (fill: number) => `${Math.round(fill * 100)}%`,
  laneTitle: (partition: number, fill: number, records: number, waiting: number) =>
    `Partition ${partition}: batch ${Math.round(fill * 100)}% full with ${plural(records, 'record')}, ${waiting} waiting`,
  more: (count: number) => `+${formatCountShort(count)}`,
  brokerName: (brokerId: number) => `Broker ${brokerId}`,
  inFlight: (brokerId: number, count: number) => `${count.toFixed(1)} requests in flight to broker ${brokerId}`,
  endOffset: (offset: number) => formatCount(offset),

  carries: (requests: number, records: number) => `${pluralRate(records, 'record')} in ${pluralRate(requests, 'request')}.`,
  takes: (ms: number) => `A record takes about ${formatLabLatency(ms)}.`,
  ownSettings: 'Custom settings.',
  change: 'Change settings',

  latency: {
    title: 'Latency',
    chart: 'Time from send() to the acknowledgement',
    median: 'Median',
    p99: 'p99',
    changed: 'Settings changed',
  },
  tried: { title: 'Comparison', columns: ['Requests', 'Latency', 'Full'], own: 'Custom' },

  figures: {
    label: 'Effect',
    records: 'Records',
    throughput: 'Throughput',
    latency: 'Latency',
    fill: 'Batch fill',
    requests: 'Requests',
    wire: 'On the wire',
    failed: (perSecond: number) => `${formatRate(perSecond)} lost`,
    acknowledged: 'acknowledged',
    beforeCompression: 'before compression',
    p99: (ms: number) => `median; p99 ${formatLabLatency(ms)}`,
    recordsEach: (count: number) => `${count < 10 ? count.toFixed(1) : formatCount(count)} records each`,
    toBrokers: 'to 3 brokers',
    ratio: (ratio: number) => `${Math.round(ratio * 100)}% of the bytes`,
    none: '–',
  },

  /** The panel that follows one record. `steps` has its text for each stage, where `representation` shows the record's data. */
  following: {
    label: 'One record',
    back: 'Back',
    next: 'Next',
    another: 'Follow another',
    close: 'Back to the controls',
    took: (ms: number) => formatStageTime(ms),
    waiting: 'in progress',
    total: (ms: number) => `${formatStageTime(ms)} in total`,
  },
  // Basis: INT-04, PROD-07, PROD-09, KIP-480, KIP-794, KafkaProducer, ProducerInterceptor, BuiltInPartitioner, RecordAccumulator
  steps: {
    program: ({ key, value }: FollowedRecord) => ({
      title: 'The application calls send()',
      text: 'A record has a key, which is optional, and a value. Both are still objects in the application. send() returns immediately, and the result arrives later.',
      representation: `key    ${key === null ? 'null' : `"${key}"`}\nvalue  ${value.replaceAll('\n', '\n       ')}`,
    }),
    interceptor: ({ header }: Reached<'intercepted'>) => ({
      title: 'An interceptor adds a header',
      text: 'Interceptors see every record first and may change it, for example to trace it through other applications.',
      representation: `header ${header}`,
    }),
    serializer: ({ key, value }: Reached<'serialized'>) => ({
      title: 'Serializers convert it to bytes',
      text: 'Brokers store only bytes. Here the key becomes UTF-8 text and the value JSON.',
      representation: [key === null ? 'key    null' : `key    ${formatHexBytes(key)}`, `value  ${formatHexBytes(value)}`].join(
        '\n',
      ),
    }),
    partitioner: ({ partition, partitions, because, hash }: Reached<'placed'>, key: string | null) => ({
      title: `The partitioner picks partition ${partition}`,
      text: {
        key: 'The hash of the key decides. The same key goes to the same partition, which keeps its records in order, until partitions are added.',
        sticky: 'Without a key, records stick to one partition until its batch is full: fewer and fuller batches.',
        roundRobin: 'Round robin cycles through the partitions, regardless of the key.',
      }[because],
      representation:
        hash === null
          ? `partition ${partition} of ${partitions}`
          : `murmur2("${key}") = ${hash}\n(${hash} & 0x7fffffff) mod ${partitions} = ${partition}`,
    }),
    accumulator: (partition: number, collected: FollowedRecord['collected']) => ({
      title: `It waits in the queue of partition ${partition}`,
      text:
        collected === null
          ? 'Its batch takes more records until it is full, linger.ms has elapsed, or another batch is sent to the same broker.'
          : {
              full: 'Its batch was sent when the next record no longer fit in batch.size.',
              linger: 'Its batch was sent when linger.ms had elapsed.',
              alongside: 'Its batch was sent early, together with a batch of another partition that was due at the same broker.',
              flush: 'Its batch was sent early, because the producer was flushed.',
            }[collected.because],
      representation:
        collected === null
          ? ''
          : `record ${collected.place} of ${collected.records} in the batch\n${formatCount(collected.bytes)} of ${formatCount(collected.batchSize)} bytes`,
    }),
    sender: ({ brokerId, batches, bytes, compression }: Reached<'sent'>, collected: FollowedRecord['collected']) => ({
      title: `A request takes the batch to broker ${brokerId}`,
      text: 'This broker leads the partition. One request carries one ready batch for each partition that it leads. Kafka’s Java producer also includes batches that are not ready yet: fewer requests, but emptier batches.',
      representation: [
        `${plural(batches, 'batch', 'batches')} in the request`,
        compression === 'none'
          ? `${formatCount(bytes)} bytes, not compressed`
          : `${formatCount(collected?.bytes ?? bytes)} bytes, ${formatCount(bytes)} after ${compression}`,
      ].join('\n'),
    }),
    broker: (brokerId: number, acknowledged: FollowedRecord['acknowledged'], failure: string | undefined) => ({
      title: acknowledged === null ? `Broker ${brokerId} writes the batch` : `Broker ${brokerId} has written it`,
      text:
        failure ??
        (acknowledged === null
          ? 'It appends the batch to the partition’s log.'
          : {
              '0': 'With acks=0 the producer does not wait for a response, and never learns the offset.',
              '1': 'With acks=1 the leader responds as soon as it has the batch itself.',
              all: 'With acks=all the leader responds when all in-sync replicas have the batch.',
            }[acknowledged.acks]),
      representation: acknowledged === null || acknowledged.offset < 0 ? '' : `offset ${acknowledged.offset}`,
    }),
  },

  // Basis: ProducerConfig
  controls: {
    program: 'Application',
    producer: 'Producer',
    recordsPerSecond: ['Records per second', 'how often the application calls send()'],
    recordBytes: ['Record size', 'of each value'],
    keys: ['Keys', 'records with the same key share a partition'],
    batchSize: ['batch.size', 'maximum bytes in a batch'],
    lingerMs: ['linger.ms', 'how long a batch waits for more records'],
    compression: ['compression.type', 'fewer bytes, more CPU'],
    acks: ['acks', 'replicas that must acknowledge'],
    inFlightMax: ['max.in.flight.requests', 'unacknowledged, per broker'],
    isIdempotent: ['enable.idempotence', 'retries cause no duplicates'],
    needsAll: 'needs acks=all',
    partitioner: ['partitioner.class', 'how the partition is chosen'],
    answerDelayMs: ['Network latency', 'added to each response'],
  },
  choices: {
    keys: { none: 'None', many: '1,000', one: 'One' },
    compression: { none: 'none', gzip: 'gzip', snappy: 'snappy', lz4: 'lz4', zstd: 'zstd' },
    acks: { '0': '0', '1': '1', all: 'all' },
    isIdempotent: { true: 'true', false: 'false' },
    partitioner: { byKey: 'By key', roundRobin: 'Round robin' },
  },
  values: {
    recordsPerSecond: (value: number) => `${formatCount(value)}/s`,
    recordBytes: formatBytes,
    batchSize: (value: number) => formatCount(value),
    lingerMs: (value: number) => formatCount(value),
    inFlightMax: (value: number) => String(value),
    answerDelayMs: (value: number) => formatDuration(value),
  },
} as const

/** Times below 10 ms have one decimal place. */
export const formatLabLatency = (ms: number): string => (ms < 10 ? `${ms.toFixed(1)} ms` : formatDuration(ms))

/** Times below 1 ms are shown in microseconds, because a stage can be that fast. */
const formatStageTime = (ms: number): string => (ms < 1 ? `${Math.max(1, Math.round(ms * 1_000))} µs` : formatLabLatency(ms))

const formatHexBytes = ({ length, hex }: { readonly length: number; readonly hex: string }): string => {
  const pairs = hex.match(/../g) ?? []
  return `${pairs.join(' ')}${length > pairs.length ? ' …' : ''}  (${plural(length, 'byte')})`
}
