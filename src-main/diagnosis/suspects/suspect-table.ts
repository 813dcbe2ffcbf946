// The usual causes inside a client, for each thing that the brokers can observe of it. Every log line is a literal part of what
// one of these reports: Kafka 4.3, spring-kafka 4.0, confluent-kafka 2.16, kafkajs 2.2, Sarama 1.62, kafka-go 0.4, franz-go 1.22,
// kafka-python 3.0 or aiokafka 0.15.
import type { ObservationId } from '../../contract/views/explanations.ts'

const goLibraries = ['sarama', 'kafka-go', 'franz-go'] as const
const plainLibraries = ['Java', 'librdkafka', 'kafkajs', 'kafka-python', 'aiokafka', ...goLibraries, 'unknown'] as const
/** Spring sends the same requests as any Java client, so its suspects are listed under Java. */
export const suspectLibraries = [...plainLibraries, 'Kafka Streams'] as const
export type SuspectLibrary = (typeof suspectLibraries)[number]

/** What the brokers know about a client. The absence of a fact proves nothing. */
export type ClientFact =
  | 'connected'
  | 'fetching'
  | 'not-fetching'
  | 'received-nothing'
  | 'sent-leave'
  | 'silent'
  | 'polling'
  | 'committing'
  | 'left-records'

export interface SuspectRow {
  readonly cause: string
  readonly check: string
  /** Replaces `check` in these libraries. */
  readonly checks?: { readonly [Library in SuspectLibrary]?: string }
  /** The libraries in which it can happen. By default, all but Kafka Streams. */
  readonly libraries?: readonly SuspectLibrary[]
  /** A part of the log line or error. A library without an entry reports nothing. The first entry is the example for unknown ones. */
  readonly logLines?: { readonly [Library in SuspectLibrary]?: string }
  readonly requires?: ClientFact
  /** Each fact rules it out, always or in the listed libraries. */
  readonly ruledOutBy?: { readonly [Fact in ClientFact]?: true | readonly SuspectLibrary[] }
}

const except = (...excluded: SuspectLibrary[]) => plainLibraries.filter(it => !excluded.includes(it))

/** Sarama and kafka-go pass on the error of Go's dialer. */
const connectionErrors = {
  Java: 'could not be established',
  librdkafka: 'Connect to',
  kafkajs: 'Connection error',
  'kafka-python': 'KafkaConnectionError',
  aiokafka: 'Unable connect to',
  sarama: 'dial tcp',
  'kafka-go': 'dial tcp',
  'franz-go': 'unable to dial',
}

const rows = {
  // Connecting
  'wrong-bootstrap': {
    cause: 'The client uses another address.',
    check: 'Check its bootstrap servers. In a container, localhost is the container itself.',
    logLines: connectionErrors,
  },
  'unreachable-broker': {
    cause: 'The client cannot reach the advertised address.',
    check: 'Check that it can resolve and reach advertised.listeners.',
    logLines: connectionErrors,
  },
  'never-started': {
    cause: 'The consumer never starts.',
    check: 'Check that the code subscribes and polls. A Spring @KafkaListener must be in a bean.',
  },
  'other-name': {
    cause: 'The application uses another name, or a pattern that matches no topic.',
    check: 'Print the configuration that it really loads.',
  },

  // Producing
  'no-flush': {
    cause: 'The process exited before its records were sent.',
    check: 'Flush or close the producer before exiting.',
    libraries: except('kafkajs'),
    logLines: { librdkafka: 'Producer terminating with', aiokafka: 'Unclosed AIOKafkaProducer' },
    ruledOutBy: { connected: true },
  },
  'send-not-awaited': {
    cause: 'The process exited before send() had finished.',
    check: 'Await every send(); forEach does not wait for async callbacks.',
    libraries: ['kafkajs'],
    ruledOutBy: { connected: true },
  },
  'send-while-disconnected': {
    cause: 'send() ran before connect() had finished, or after disconnect().',
    check: 'Await each of them in turn.',
    libraries: ['kafkajs'],
    logLines: { kafkajs: 'The producer is disconnected' },
  },
  'size-limit': {
    cause: "A record exceeds the client's own size limit.",
    check: 'The error may be only in the result or callback of the send.',
    libraries: except('kafkajs'),
    logLines: {
      Java: 'RecordTooLargeException',
      librdkafka: 'Message size too large',
      'kafka-python': 'MessageSizeTooLargeError',
      aiokafka: 'MessageSizeTooLargeError',
      sarama: 'larger than configured Producer.MaxMessageBytes',
      'kafka-go': 'Message Size Too Large',
      'franz-go': 'MESSAGE_TOO_LARGE',
    },
  },
  'queue-full': {
    cause: "The producer's queue is full.",
    check: 'Call poll() after produce(), because unserved delivery reports stay in the queue.',
    libraries: ['librdkafka'],
    logLines: { librdkafka: 'Local: Queue full' },
  },
  forked: {
    cause: 'The producer was created before the process forked, as in Celery, Gunicorn or multiprocessing.',
    check: 'Create it in each worker process, because its threads do not survive a fork.',
    libraries: ['librdkafka', 'kafka-python'],
  },
  'results-not-read': {
    cause: 'An AsyncProducer is blocked by its unread results.',
    check: 'Read Errors(), and Successes() if it is enabled.',
    libraries: ['sarama'],
  },
  'context-ended': {
    cause: "The send's context ended first.",
    check: 'Do not pass the context of a request that returns at once.',
    libraries: ['franz-go', 'kafka-go'],
    logLines: { 'franz-go': 'context canceled', 'kafka-go': 'context canceled' },
  },
  'serializer-fails': {
    cause: 'A key or value cannot be serialized.',
    check: 'Check its type, and whether the error is swallowed.',
    libraries: except('librdkafka', ...goLibraries),
    logLines: {
      Java: 'SerializationException',
      kafkajs: 'must be of type string or an instance of Buffer',
      'kafka-python': 'TypeError',
      aiokafka: 'TypeError',
    },
  },

  // Subscribing
  'subscribe-not-awaited': {
    cause: 'run() was called before subscribe() had finished.',
    check: 'Await subscribe() first.',
    libraries: ['kafkajs'],
    logLines: { kafkajs: '"memberAssignment":{}' },
  },
  'pattern-matches-nothing': {
    cause: 'Its pattern matched no topic when it subscribed.',
    check: 'Test the pattern against the whole name, and create the topic first.',
    libraries: [...except('sarama', 'kafka-go'), 'Kafka Streams'],
    logLines: {
      Java: 'Subscribed to pattern',
      'Kafka Streams': 'Subscribed to pattern',
      librdkafka: 'Subscribed topic not available',
      kafkajs: '"memberAssignment":{}',
      'kafka-python': 'Subscribing to pattern',
      aiokafka: 'Subscribed to topic pattern',
    },
  },

  // Consuming
  'deserializer-loop': {
    cause: 'A deserializer fails on the same record at every poll.',
    check: "Read the exception's cause. In Spring, check the trusted packages, and use an ErrorHandlingDeserializer.",
    libraries: ['Java', 'unknown'],
    logLines: { Java: 'Error deserializing' },
    ruledOutBy: { 'received-nothing': true, fetching: ['Java'] },
  },
  'deserializer-fails': {
    cause: 'A deserializer fails, and the application swallows the error.',
    check: 'Log the errors of poll() and of your own decoding.',
    libraries: ['librdkafka'],
    logLines: { librdkafka: '_VALUE_DESERIALIZATION' },
    ruledOutBy: { 'received-nothing': true },
  },
  'handler-blocked': {
    cause: 'The handler is blocked, or slow.',
    check: 'Take a stack dump, or log when each record starts and ends.',
    libraries: suspectLibraries,
    // The other libraries fetch in the background.
    ruledOutBy: { 'received-nothing': true, polling: true, fetching: ['Java', 'Kafka Streams', 'kafkajs'] },
  },
  'loop-ended': {
    cause: 'The poll loop has ended, as when an exception kills its thread or task.',
    check: 'Log every exit from the loop.',
    libraries: except('kafkajs', 'sarama'),
    ruledOutBy: { polling: true, committing: true, fetching: ['Java'] },
  },
  paused: {
    cause: 'The application has paused the partitions.',
    check: 'Check that every pause is followed by a resume.',
    libraries: [...except('kafka-go'), 'Kafka Streams'],
    logLines: { kafkajs: 'Pausing fetching from' },
    ruledOutBy: { fetching: true },
  },
  'not-acknowledged': {
    cause: 'Records are processed, but not committed.',
    check: 'Check that every path commits its record.',
    checks: {
      Java: "Check that every path commits its record, or calls acknowledge() in Spring's manual mode.",
      sarama: 'Check that every path calls MarkMessage.',
    },
    ruledOutBy: { 'received-nothing': true, 'not-fetching': true },
  },
  'rare-commits': {
    cause: 'The consumer commits only rarely.',
    check: 'Check its commit interval.',
    libraries: suspectLibraries,
    ruledOutBy: { committing: true, 'received-nothing': true, 'not-fetching': true },
  },

  // Leaving
  'consume-not-in-loop': {
    cause: 'Consume() returned at a rebalance, and was not called again.',
    check: 'Call it in a loop.',
    libraries: ['sarama'],
  },
  'heartbeats-blocked': {
    cause: 'A long handler or a blocked event loop keeps it from sending heartbeats.',
    check: 'Log when each record starts and ends.',
    // Sarama ends its heartbeats at a rebalance, and rejoins only when every handler has returned.
    libraries: ['kafkajs', 'aiokafka', 'sarama', 'unknown'],
    requires: 'silent',
  },
  'poll-interval-exceeded': {
    cause: 'A handler has been blocked for longer than max_poll_interval_ms, so the library left the group.',
    check: 'Take a stack dump, or log when each record starts and ends.',
    // Its requests reveal neither that limit nor its polls, so `late-poll` cannot tell.
    libraries: ['aiokafka'],
    requires: 'connected',
    ruledOutBy: { silent: true },
  },
  'process-frozen': {
    cause: 'The process is paused, or has lost its network.',
    check: 'Look for a breakpoint or a suspended container.',
    libraries: suspectLibraries,
    requires: 'silent',
  },
  'consumer-crashed': {
    cause: 'The library stopped the consumer after an error in a handler or deserializer.',
    check: 'Read the error that is logged with it.',
    libraries: ['kafkajs', 'Kafka Streams'],
    logLines: { kafkajs: 'Crash:', 'Kafka Streams': 'The streams client is going to shut down now' },
    ruledOutBy: { silent: true },
  },
  'container-stopped': {
    cause: 'Spring stopped the listener container.',
    check: 'Read the lines before it.',
    libraries: ['Java'],
    logLines: { Java: 'Consumer stopped' },
    ruledOutBy: { connected: true },
  },
  'iterator-timeout': {
    cause: 'The loop ended after consumer_timeout_ms without a record.',
    check: 'Remove that setting.',
    ruledOutBy: { silent: true, 'left-records': true },
    libraries: ['kafka-python'],
  },
  'application-ended': {
    cause: 'The application stopped consuming, on purpose or after an error in a handler or deserializer.',
    check: "Read the last lines of the application's own output.",
    ruledOutBy: { silent: true },
    libraries: suspectLibraries,
  },
  'process-killed': {
    cause: 'The process was killed.',
    check: 'Check its exit status; 137 often means that it ran out of memory.',
    libraries: suspectLibraries,
    ruledOutBy: { connected: true, 'sent-leave': true },
  },

  // Kafka Streams
  'stream-time': {
    cause: 'A window has not closed, because stream time advances only with new records.',
    check: 'For suppress() or an outer join, send each partition a record after the window and its grace period.',
    libraries: ['Kafka Streams'],
  },
  'streams-skips': {
    cause: 'A join or aggregation drops records that are late or have no key.',
    check: 'A join also drops, silently, a record whose match does not exist yet.',
    libraries: ['Kafka Streams'],
    logLines: { 'Kafka Streams': 'Skipping record' },
  },
  'streams-cache': {
    cause: "A table's updates wait in the cache until the next commit.",
    check: 'Lower commit.interval.ms, or set statestore.cache.max.bytes=0.',
    libraries: ['Kafka Streams'],
  },
  'streams-restoring': {
    cause: 'A task is restoring its state.',
    check: 'Keep state.dir across restarts.',
    libraries: ['Kafka Streams'],
    logLines: { 'Kafka Streams': 'Restoration in progress' },
    ruledOutBy: { fetching: true },
  },

  // Delays, duplicates and order
  'slow-handler': {
    cause: 'Records wait in the consumer behind a slow handler, or a sleep between polls.',
    check: "Log the handler's duration, and each record's age when it starts.",
    libraries: suspectLibraries,
  },
  'buffered-output': {
    cause: "The application's output is buffered, so records only appear to be late.",
    check: 'Flush it; for Python in a container, set PYTHONUNBUFFERED=1.',
    libraries: ['librdkafka', 'kafka-python', 'aiokafka'],
  },
  'sent-late': {
    cause: 'The producing application sends late, as when it waits for each record in turn.',
    check: "Compare a record's timestamp with the time of its event.",
  },
} satisfies Record<string, SuspectRow>

type SuspectId = keyof typeof rows
export const suspectRows: Readonly<Record<SuspectId, SuspectRow>> = rows

const noOutput = ['stream-time', 'streams-skips', 'streams-cache'] as const
const unsent = ['no-flush', 'send-not-awaited', 'send-while-disconnected', 'size-limit'] as const
const stalled = ['deserializer-loop', 'handler-blocked', 'not-acknowledged', 'streams-restoring'] as const

/** Only symptoms have suspects. The most common come first, because only the first few that apply are shown. */
export const suspectsByObservation: Readonly<Partial<Record<ObservationId, readonly SuspectId[]>>> = {
  'no-producer': ['no-flush', 'wrong-bootstrap', 'other-name'],
  'producers-unknown': [...unsent, 'serializer-fails'],
  'sent-nothing': [...unsent, 'forked', 'serializer-fails', 'context-ended', 'unreachable-broker', ...noOutput],
  'sent-some': ['results-not-read', ...unsent, 'queue-full', 'forked', 'serializer-fails', 'context-ended', ...noOutput],
  'never-joined': ['wrong-bootstrap', 'never-started', 'other-name'],
  'empty-subscription': ['subscribe-not-awaited', 'pattern-matches-nothing'],
  'not-fetching': [...stalled, 'loop-ended', 'paused'],
  'not-committing': [...stalled, 'deserializer-fails', 'paused', 'loop-ended', 'rare-commits'],
  'stayed-away': [
    'consume-not-in-loop',
    'heartbeats-blocked',
    'poll-interval-exceeded',
    'process-frozen',
    'consumer-crashed',
    'application-ended',
    'container-stopped',
    'iterator-timeout',
    'process-killed',
  ],
  'no-output': noOutput,
  'no-delay': ['streams-cache', 'stream-time', 'slow-handler', 'buffered-output', 'sent-late'],
}
