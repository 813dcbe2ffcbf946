// See library.mjs for why this loads the CommonJS build.
import { createRequire } from 'node:module'

const client = createRequire(import.meta.url)('./client.cjs')

export const {
  Admin,
  Consumer,
  deserializers,
  KafkaClientError,
  partitioners,
  Producer,
  propertiesFromFile,
  RecordDeserializationError,
  serializers,
  ShareConsumer,
} = client
