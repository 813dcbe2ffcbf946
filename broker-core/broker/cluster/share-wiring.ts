import { resourceTypes } from '../../kafka/model/config-values.ts'
import { type BrokerConfig, configNumber } from '../config/broker-config.ts'
import type { MetadataView } from '../controller/image.ts'
import { dynamicConfigs } from '../controller/topic-settings.ts'
import type { ShareStateStore } from '../coordinator/share-state/store.ts'
import type { Replicas } from '../replication/replicas.ts'
import type { Handler } from '../server/handler.ts'
import { shareFetchHandler } from '../server/handlers/78-share-fetch.ts'
import { shareAcknowledgeHandler } from '../server/handlers/79-share-acknowledge.ts'
import { type ShareSettings, shareSettingsOf } from '../share/settings.ts'
import { SharePartitions } from '../share/share-partitions.ts'
import { ShareSessions } from '../share/share-sessions.ts'
import { brokerDeadLetters, type DeadLetterParts } from './dead-letter-wiring.ts'

interface ShareParts extends DeadLetterParts {
  readonly store: ShareStateStore
  bug(error: unknown): void
}

/** What a broker does for share groups as the leader of partitions. */
export interface Shares {
  readonly partitions: SharePartitions
  handlers(replicas: Replicas): Handler[]
  close(): void
}

export function shareWiring(parts: ShareParts): Shares {
  const { bug, config, env, metadata, store } = parts
  const deadLetters = brokerDeadLetters(parts)
  const { clock, timers } = env
  const settingsOf = groupSettings(config, metadata)
  const shares = new SharePartitions({ clock, timers, store, deadLetters, settingsOf, bug })
  const sessions = new ShareSessions(configNumber(config, 'group.share.max.share.sessions'))
  const maxBytes = configNumber(config, 'fetch.max.bytes')
  return {
    partitions: shares,
    handlers(replicas) {
      const deps = { clock, timers, replicas, image: () => metadata.image(), shares, sessions, maxBytes, settingsOf }
      return [shareFetchHandler(deps), shareAcknowledgeHandler(deps)]
    },
    close() {
      shares.close()
      deadLetters.close()
    },
  }
}

/** Every fetch asks several times, so the settings are parsed only when those of the group have changed. */
function groupSettings(config: BrokerConfig, metadata: MetadataView): (groupId: string) => ShareSettings {
  const parsed = new WeakMap<ReadonlyMap<string, string>, ShareSettings>()
  return groupId => {
    const own = dynamicConfigs(metadata.image(), resourceTypes.group, groupId)
    const known = parsed.get(own)
    if (known !== undefined) return known
    const settings = shareSettingsOf(own, property => configNumber(config, property))
    parsed.set(own, settings)
    return settings
  }
}
