import { z } from 'zod'
import { onConnection } from './common.ts'
import { registry } from './registry.ts'

/** The REST address of one or several workers of a Kafka Connect cluster, with the same settings as a registry. */
export const connectCluster = registry

const connector = z
  .string()
  .min(1)
  .max(1_000)
  .refine(name => name !== '.' && name !== '..', 'cannot be a dot, because it is part of a path')

export const onConnector = onConnection.extend({ connector })
export const onTask = onConnector.extend({ task: z.number().int().min(0).max(2_147_483_647) })

export const connectorConfig = onConnection.extend({
  /** Empty while a new connector has no name yet. */
  connector: connector.or(z.literal('')),
  isNew: z.boolean(),
  /** All settings. The value `[hidden]` keeps the secret that the connector has now. */
  config: z
    .record(z.string().min(1).max(1_000), z.string().max(1_000_000))
    .refine(config => Object.keys(config).length <= 5_000, 'may have at most 5,000 settings'),
})

export const controlConnector = onConnector.extend({
  /** `restart` includes all tasks. `restart-failed` restarts only what has failed. */
  action: z.enum(['pause', 'resume', 'stop', 'restart', 'restart-failed']),
})

const jsonText = z.string().max(100_000)

export const alterOffsets = onConnector.extend({
  /** JSON objects as text, so that no digit is lost. A null offset deletes that of its partition. */
  offsets: z
    .array(z.object({ partition: jsonText, offset: jsonText.nullable() }))
    .min(1)
    .max(10_000),
})
