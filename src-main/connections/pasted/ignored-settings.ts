// The settings that can safely be ignored when the user pastes an application's client configuration to create a connection.
/** Settings of Kafka's clients and librdkafka that make no difference for connecting to a cluster and reading it. */
const unrelatedToLogin = `
acks allow.auto.create.topics api.version.fallback.ms api.version.request api.version.request.timeout.ms auto.commit.enable
auto.commit.interval.ms auto.offset.reset batch.num.messages batch.size buffer.memory builtin.features check.crcs client.id
client.rack compression.codec compression.gzip.level compression.level compression.lz4.level compression.type compression.zstd.level
config.providers connections.max.idle.ms consume.callback.max.messages coordinator.query.interval.ms debug default.api.timeout.ms
delivery.report.only.error delivery.timeout.ms enable.auto.commit enable.auto.offset.store enable.gapless.guarantee enable.idempotence
enable.metrics.push enable.partition.eof enable.random.seed exclude.internal.topics fetch.error.backoff.ms fetch.max.bytes fetch.max.wait.ms
fetch.message.max.bytes fetch.min.bytes fetch.wait.max.ms group.id group.instance.id group.protocol group.protocol.type group.remote.assignor
heartbeat.interval.ms interceptor.classes isolation.level key.deserializer key.serializer linger.ms log.connection.close log.level log.queue
log.thread.name max.block.ms max.in.flight max.in.flight.requests.per.connection max.partition.fetch.bytes max.poll.interval.ms max.poll.records
max.request.size message.copy.max.bytes message.max.bytes message.send.max.retries message.timeout.ms metadata.max.age.ms metadata.max.idle.ms
metadata.recovery.rebootstrap.trigger.ms metadata.recovery.strategy metric.reporters metrics.num.samples metrics.recording.level
metrics.sample.window.ms offset.store.method partition.assignment.strategy partitioner partitioner.adaptive.partitioning.enable
partitioner.availability.timeout.ms partitioner.class partitioner.ignore.keys plugin.library.paths queue.buffering.backpressure.threshold
queue.buffering.max.kbytes queue.buffering.max.messages queue.buffering.max.ms queued.max.messages.kbytes queued.min.messages queuing.strategy
receive.buffer.bytes receive.message.max.bytes reconnect.backoff.jitter.ms reconnect.backoff.max.ms reconnect.backoff.ms request.required.acks
request.timeout.ms retries retry.backoff.max.ms retry.backoff.ms send.buffer.bytes session.timeout.ms share.acknowledgement.mode
share.acquire.mode socket.blocking.max.ms socket.connection.setup.timeout.max.ms socket.connection.setup.timeout.ms socket.keepalive.enable
socket.max.fails socket.nagle.disable socket.receive.buffer.bytes socket.send.buffer.bytes socket.timeout.ms statistics.interval.ms
sticky.partitioning.linger.ms topic.blacklist topic.metadata.propagation.max.ms topic.metadata.refresh.fast.cnt
topic.metadata.refresh.fast.interval.ms topic.metadata.refresh.interval.ms topic.metadata.refresh.sparse transaction.timeout.ms
transaction.two.phase.commit.enable transactional.id value.deserializer value.serializer

topic topics auto.register.schemas use.latest.version specific.avro.reader connection.timeout api.version
`

/** The only security settings that are ignored. Each key says why its settings affect neither the principal nor its credentials. */
const harmlessByReason: Readonly<Record<string, string>> = {
  'TLS 1.2 or 1.3 is negotiated, with the ciphers of Node': `ssl.protocol ssl.enabled.protocols ssl.cipher.suites ssl.curves.list
    ssl.sigalgs.list`,
  'they select an implementation of the same algorithms': 'ssl.provider ssl.providers ssl.secure.random.implementation',
  'the type of a store is detected from its content': 'oauth.ssl.truststore.type',
  'they are timeouts, retries and metrics of token requests': `sasl.login.connect.timeout.ms sasl.login.read.timeout.ms
    sasl.login.retry.backoff.max.ms sasl.login.retry.backoff.ms oauth.connect.timeout.seconds oauth.read.timeout.seconds
    oauth.http.retries oauth.http.retry.pause.millis oauth.enable.metrics`,
  'they only decide when a token or ticket is renewed': `sasl.login.refresh.buffer.seconds sasl.login.refresh.min.period.seconds
    sasl.login.refresh.window.factor sasl.login.refresh.window.jitter oauth.max.token.expiry.seconds
    bearer.auth.cache.expiry.buffer.seconds sasl.kerberos.min.time.before.relogin sasl.kerberos.ticket.renew.jitter
    sasl.kerberos.ticket.renew.window.factor jaas.options.renew.tgt`,
  'the client uses them to inspect a token, which it sends unchanged': `sasl.oauthbearer.clock.skew.seconds
    sasl.oauthbearer.jwt.validator.class sasl.oauthbearer.scope.claim.name sasl.oauthbearer.sub.claim.name oauth.username.claim
    oauth.access.token.is.jwt bearer.auth.scope.claim.name bearer.auth.sub.claim.name`,
  'they matter only to servers, or with several login modules': 'jaas.options.store.key jaas.control.flag',
  'Flink prefers a keytab to the ticket cache anyway': 'security.kerberos.login.use.ticket.cache',
  'it names the parts of Flink that share one login': 'security.kerberos.login.contexts',
}

const splitNames = (text: string): ReadonlySet<string> => new Set(text.trim().split(/\s+/))
const unrelatedNames = splitNames(unrelatedToLogin)
const harmlessNames = splitNames(Object.values(harmlessByReason).join(' '))

/** Whether a name such as `kafka.ssl.protocol` has a segment that refers to TLS or authentication. The name must be in lower case. */
export const isSecurityName = (name: string): boolean => /(?:^|\.)(?:sasl|ssl|tls|security|auth|oauth|jaas|kerberos)\./.test(name)

/**
 * Whether a setting is known to make no difference. `ending` is `name` without the application's prefix: `acks` for `app.kafka.acks`.
 * A security setting is only looked up among the harmless ones, so that `bearer.auth.client.id` can never pass as `client.id`.
 */
export const isWithoutEffect = (name: string, ending: string): boolean =>
  (isSecurityName(name) ? harmlessNames : unrelatedNames).has(ending)
