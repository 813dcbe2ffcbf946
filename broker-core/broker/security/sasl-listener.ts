// Sets up SASL authentication on one listener, from its configs. For a listener named EXTERNAL, for example,
// `listener.name.external.sasl.enabled.mechanisms=PLAIN` offers only PLAIN. A `Dispatch` is what handles the requests of a listener.
import type { Env } from '../../kafka/env/env.ts'
import { configNumber, type BrokerConfig } from '../config/broker-config.ts'
import { ConfigError } from '../config/config-error.ts'
import type { ListenerSettings } from '../config/listener-settings.ts'
import type { MetadataImage } from '../controller/image.ts'
import type { Dispatch } from '../server/dispatch.ts'
import type { Tokens } from './delegation-tokens.ts'
import { mechanismsOf } from './mechanisms.ts'
import type { SecurityEvents } from './security-events.ts'
import { signedInDispatch } from './sign-in/signed-in-dispatch.ts'

interface SaslNode {
  readonly config: BrokerConfig
  readonly env: Env
  /** Receives successful and failed authentications. */
  readonly events: SecurityEvents
  /** A client can authenticate with a delegation token instead of a password. */
  readonly tokens: Tokens
  /** Returns the cluster metadata, which has the SCRAM credentials. */
  readonly image: () => MetadataImage
  /** Whether an injected fault makes every password of this user count as wrong. */
  readonly hasChangedPassword: (user: string) => boolean
}

/** Wraps `dispatch` so that it gets only the requests of authenticated clients. Throws ConfigError if the SASL configs are invalid. */
export function requireSaslAuthentication(dispatch: Dispatch, listener: ListenerSettings, node: SaslNode): Dispatch {
  const { config, env, events, hasChangedPassword, image, tokens } = node
  // For each enabled mechanism, this has a function that starts the broker's side of an authentication.
  const startersByMechanism = mechanismsOf(listener, { env, image, tokenUser: tokens.userOf, hasChangedPassword })
  return signedInDispatch(dispatch, {
    mechanisms: () => [...startersByMechanism.keys()],
    begin(mechanism) {
      const start = startersByMechanism.get(mechanism)
      if (start === undefined) throw new ConfigError(`${mechanism} is not enabled`)
      return start()
    },
    reauthMs: mechanism => Number(listener.value('connections.max.reauth.ms', mechanism)),
    failureDelayMs: configNumber(config, 'connection.failed.authentication.delay.ms'),
    messageBytesMax: Number(listener.value('sasl.server.max.receive.size')),
    env,
    events,
  })
}
