import { aclOperation, aclPattern, aclPermission, aclResource } from '../../../../broker-core/kafka/model/acls.ts'

const { all, read, write, create, delete: remove, alter, describe, clusterAction, describeConfigs, alterConfigs } = aclOperation
const { topic, group, cluster, transactionalId, delegationToken: token, user } = aclResource
const { literal, prefixed } = aclPattern
const { deny, allow } = aclPermission

type Right = readonly [operation: number, resourceType: number, name: string, patternType?: number, permissionType?: number]

/** Every user has some of these; `admin` is a super user. */
const rights: Readonly<Record<string, readonly Right[]>> = {
  admin: [],
  nobody: [],
  reader: [
    [read, topic, 'orders'],
    [read, group, 'g1'],
    [read, group, 'pattern-', prefixed],
  ],
  writer: [[write, topic, 'orders', prefixed]],
  viewer: [
    [describe, topic, '*'],
    [describe, group, '*'],
    [describe, cluster, 'kafka-cluster'],
    [describe, transactionalId, '*'],
    [describe, token, '*'],
  ],
  almost: [
    [all, topic, '*'],
    [all, group, '*'],
    [write, topic, 'orders', literal, deny],
    [describe, topic, 'sec', prefixed, deny],
    [remove, group, 'g2', literal, deny],
  ],
  creator: [
    [create, topic, 'new', prefixed],
    [remove, topic, 'new', prefixed],
    [aclOperation.describeTokens, user, 'User:writer'],
  ],
  operator: [
    [alter, cluster, 'kafka-cluster'],
    [alterConfigs, topic, 'orders', prefixed],
    [alterConfigs, cluster, 'kafka-cluster'],
    [aclOperation.createTokens, user, 'User:nobody'],
  ],
  configs: [
    [describeConfigs, topic, '*'],
    [describeConfigs, cluster, 'kafka-cluster'],
    [describeConfigs, group, 'g1'],
  ],
  transactor: [
    [write, transactionalId, 'tx', prefixed],
    [write, topic, 'orders'],
    [read, group, 'g1'],
  ],
  broker: [[clusterAction, cluster, 'kafka-cluster']],
}

export const users: readonly string[] = Object.keys(rights)

export const passwordOf = (name: string): string => `${name}-secret`

export const creations = Object.entries(rights).flatMap(([name, own]) =>
  own.map(([operation, resourceType, resourceName, resourcePatternType = literal, permissionType = allow]) => ({
    resourceType,
    resourceName,
    resourcePatternType,
    principal: `User:${name}`,
    host: '*',
    operation,
    permissionType,
  })),
)

const plainLogin = [
  `org.apache.kafka.common.security.plain.PlainLoginModule required username="admin" password="${passwordOf('admin')}"`,
  ...users.map(name => `user_${name}="${passwordOf(name)}"`),
].join(' ')

const signInAt = (listener: string) => ({
  [`listener.name.${listener}.plain.sasl.jaas.config`]: `${plainLogin};`,
  [`listener.name.${listener}.scram-sha-256.sasl.jaas.config`]:
    'org.apache.kafka.common.security.scram.ScramLoginModule required;',
})

/** Properties for a node that authenticates these users on its second listener and its controller listener. */
export const securedProperties: Readonly<Record<string, string>> = {
  'listener.security.protocol.map': 'PLAINTEXT:PLAINTEXT,SASL_PLAINTEXT:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT',
  'inter.broker.listener.name': 'PLAINTEXT',
  'sasl.enabled.mechanisms': 'PLAIN,SCRAM-SHA-256',
  'sasl.mechanism.controller.protocol': 'PLAIN',
  ...signInAt('sasl_plaintext'),
  ...signInAt('controller'),
  'authorizer.class.name': 'org.apache.kafka.metadata.authorizer.StandardAuthorizer',
  'super.users': 'User:admin;User:ANONYMOUS',
  'delegation.token.secret.key': 'key-of-tokens',
  'offsets.topic.num.partitions': '1',
  'transaction.state.log.num.partitions': '1',
  'group.consumer.assignment.interval.ms': '0',
  'group.consumer.session.timeout.ms': '600000',
  'group.consumer.max.session.timeout.ms': '600000',
}
