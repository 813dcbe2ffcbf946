import type { ClientOptions } from '../../../broker-core/client/client-options.ts'
import type { Shareable } from '../../../broker-core/client/client-source.ts'
import { partitioners } from '../../../broker-core/client/producer/partitioners.ts'
import { connectionOptionsOf, propertiesWithoutEffect } from '../../../broker-core/client/properties/client-properties.ts'
import { closestName } from '../../../broker-core/kafka/base/closest-name.ts'
import {
  type ConsumerProperties,
  consumerRules,
  readConsumerProperties,
} from '../../../broker-core/client/properties/consumer-properties.ts'
import {
  type ProducerProperties,
  producerRules,
  readProducerProperties,
} from '../../../broker-core/client/properties/producer-properties.ts'
import { UsageFailure } from '../shell/failure.ts'
import type { CommandIo } from '../shell/io.ts'
import { connectionProperties } from '../shell/properties.ts'

/** The properties of a producer or consumer, and the options that they imply for the command's shared client. */
export interface ReadProperties<P> {
  readonly properties: Shareable<P>
  readonly options: Partial<ClientOptions>
}

type Properties = ReadonlyMap<string, string>

/** Converts Kafka's producer properties. Throws for invalid values and Java classes. */
export function producerProperties(given: Properties, io: CommandIo): ReadProperties<ProducerProperties> {
  const known = pickKnownProperties(given, Object.keys(producerRules()), io)
  const partitioner = known.get('partitioner.class')
  const properties: Shareable<ProducerProperties> = {
    ...Object.fromEntries([...known].filter(([name]) => name !== 'partitioner.class')),
    ...(partitioner === undefined ? {} : { 'partitioner.class': findPartitioner(partitioner) }),
  }
  return { properties, options: toClientOptions(readProducerProperties(properties), known) }
}

/** Converts Kafka's consumer properties. Throws for invalid values. */
export function consumerProperties(given: Properties, io: CommandIo): ReadProperties<ConsumerProperties> {
  const known = pickKnownProperties(given, Object.keys(consumerRules()), io)
  const properties: Shareable<ConsumerProperties> = Object.fromEntries(known)
  return { properties, options: toClientOptions(readConsumerProperties(properties), known) }
}

/** Derives the options of the shared client from the parsed properties. `client.id` is passed on only if the user has set it. */
function toClientOptions(values: Parameters<typeof connectionOptionsOf>[0], given: Properties): Partial<ClientOptions> {
  const clientId = given.get('client.id')
  return { ...connectionOptionsOf(values), ...(clientId === undefined ? {} : { clientId }) }
}

/** Serializer properties are ignored, because the commands convert keys and values themselves. */
const serializerProperty = /^(key|value)\.(de)?serializer$/

/** Returns the properties that are in `names`, without those that configure the connection. Like Kafka, only warns about unknown ones. */
function pickKnownProperties(given: Properties, names: readonly string[], io: CommandIo): Properties {
  const forConnecting = connectionProperties(given)
  const known = new Map<string, string>()
  for (const [name, value] of given) {
    if (name in forConnecting || serializerProperty.test(name) || propertiesWithoutEffect.has(name)) continue
    if (name === 'interceptor.classes') {
      if (value.trim() !== '') throw new UsageFailure(`interceptor.classes: ${value} is a Java class, which is not supported`)
    } else if (names.includes(name)) known.set(name, value.trim())
    else {
      const similar = closestName(name, names)
      io.printError(
        `WARNING: ${name} is not a property of this client and has no effect${similar === undefined ? '' : `: did you mean ${similar}?`}`,
      )
    }
  }
  return known
}

function findPartitioner(className: string) {
  if (className === '') return null
  if (/(^|\.)RoundRobinPartitioner$/.test(className)) return partitioners.roundRobin()
  throw new UsageFailure(`partitioner.class: ${className} is a Java class: only RoundRobinPartitioner is supported`)
}

/** Returns the group of a console consumer, which can be given both as an option and as a property. Throws if they differ. */
export function resolveGroupId(option: string | undefined, property: string | undefined, fileOption: string): string | undefined {
  if (option !== undefined && property !== undefined && option !== property)
    throw new UsageFailure(
      `The group ids provided in different places (directly using '--group', via '--consumer-property', or via '${fileOption}') do not match. Detected group ids: '${option}', '${property}'`,
    )
  return option ?? property
}
