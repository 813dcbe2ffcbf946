import { readOnly, perBroker, perListener, type BrokerConfigs } from './entry.ts'

export const saslMechanisms: readonly string[] = ['PLAIN', 'SCRAM-SHA-256', 'SCRAM-SHA-512', 'OAUTHBEARER']

/**
 * The broker properties for TLS, SASL and delegation tokens, each with its type, Kafka's default and its limits. The function says how
 * a property can be changed: `readOnly` only with a restart, `perBroker` dynamically for a single broker, and `perListener` dynamically
 * with the prefix `listener.name.<name>.`.
 */
export const securedConfigs: BrokerConfigs = {
  'connection.failed.authentication.delay.ms': readOnly('int', '100', { min: 0 }),
  'connections.max.reauth.ms': readOnly('long', '0'),
  'delegation.token.expiry.check.interval.ms': readOnly('long', '3600000', { min: 1 }),
  'delegation.token.expiry.time.ms': readOnly('long', '86400000', { min: 1 }),
  'delegation.token.max.lifetime.ms': readOnly('long', '604800000', { min: 1 }),
  'delegation.token.secret.key': readOnly('password', null),
  'sasl.enabled.mechanisms': perBroker('list', 'GSSAPI'),
  'sasl.jaas.config': perBroker('password', null),
  'sasl.mechanism.controller.protocol': readOnly('string', 'GSSAPI'),
  'sasl.mechanism.inter.broker.protocol': perBroker('string', 'GSSAPI'),
  'sasl.oauthbearer.allow.unverified.audience': readOnly('boolean', 'false'),
  'sasl.oauthbearer.allow.unverified.issuer': readOnly('boolean', 'false'),
  'sasl.oauthbearer.clock.skew.seconds': readOnly('int', '30'),
  'sasl.oauthbearer.expected.audience': readOnly('list', ''),
  'sasl.oauthbearer.expected.issuer': readOnly('string', null),
  'sasl.oauthbearer.jwks.endpoint.refresh.ms': readOnly('long', '3600000'),
  'sasl.oauthbearer.jwks.endpoint.url': readOnly('string', null),
  'sasl.oauthbearer.scope.claim.name': readOnly('string', 'scope'),
  'sasl.oauthbearer.sub.claim.name': readOnly('string', 'sub'),
  'sasl.server.max.receive.size': readOnly('int', '524288'),
  'ssl.allow.dn.changes': readOnly('boolean', 'false'),
  'ssl.allow.san.changes': readOnly('boolean', 'false'),
  'ssl.cipher.suites': perBroker('list', ''),
  'ssl.client.auth': perBroker('string', 'none', { oneOf: ['required', 'requested', 'none'] }),
  'ssl.enabled.protocols': perBroker('list', 'TLSv1.2,TLSv1.3'),
  'ssl.endpoint.identification.algorithm': perBroker('string', 'https'),
  'ssl.key.password': perListener('password', null),
  'ssl.keystore.certificate.chain': perListener('password', null),
  'ssl.keystore.key': perListener('password', null),
  'ssl.keystore.location': perListener('string', null),
  'ssl.keystore.password': perListener('password', null),
  'ssl.keystore.type': perListener('string', 'JKS'),
  'ssl.principal.mapping.rules': readOnly('string', 'DEFAULT'),
  'ssl.truststore.certificates': perListener('password', null),
  'ssl.truststore.location': perListener('string', null),
  'ssl.truststore.password': perListener('password', null),
  'ssl.truststore.type': perListener('string', 'JKS'),
  'security.inter.broker.protocol': readOnly('string', 'PLAINTEXT', {
    oneOf: ['PLAINTEXT', 'SSL', 'SASL_PLAINTEXT', 'SASL_SSL'],
  }),
}

/** The properties of the authorizer. They take effect, but as in Kafka, DescribeConfigs leaves them out. */
export const undescribedConfigs: BrokerConfigs = {
  'super.users': readOnly('string', ''),
  'allow.everyone.if.no.acl.found': readOnly('boolean', 'false'),
}
