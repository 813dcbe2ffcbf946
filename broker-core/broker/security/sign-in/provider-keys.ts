import type { Env } from '../../../kafka/env/env.ts'
import { TokenRefused, type KeySet } from '../../../kafka/env/token-keys.ts'

type KeysEnv = Pick<Env, 'clock' | 'logger' | 'timers' | 'tokenKeys'>

const loadTimeoutMs = 10_000
/** If keys are cached, authentication waits at most this long for their refresh, and then uses the cached ones. */
const refreshWaitMs = 2_000
/** If keys are cached, this is the pause before a failed refresh is retried, and between reloads for tokens with an unknown key. */
const reloadPauseMs = 10_000

/** A request for the keys that is in progress. */
interface Load {
  /** Resolves when the request has succeeded or failed. */
  readonly ended: Promise<void>
  /** Like `ended`, but resolves after `refreshWaitMs` at the latest. */
  readonly endedOrSlow: Promise<void>
}

/**
 * Caches the public keys (JWKS) with which an identity provider's OAUTHBEARER tokens are verified. Only one request runs at a time, and
 * the last keys stay in use while the provider is unavailable.
 */
export class ProviderKeys {
  readonly #url: string
  readonly #refreshMs: number
  readonly #env: KeysEnv
  #keys: KeySet | undefined
  /** Why the last load failed. */
  #problem: string | undefined
  #load: Load | undefined
  #refreshAtMs = Number.NEGATIVE_INFINITY
  #lastEarlyReloadAtMs = Number.NEGATIVE_INFINITY

  /** Starts loading at once, so that a wrong address is logged at startup and not at the first authentication. */
  constructor(url: string, refreshMs: number, env: KeysEnv) {
    this.#url = url
    this.#refreshMs = refreshMs
    this.#env = env
    this.#load = this.#startLoad()
  }

  /** Returns the keys, after refreshing them if that is due. Rejects with TokenRefused as long as no load has succeeded. */
  async current(): Promise<KeySet> {
    if (this.#keys === undefined) await this.#joinOrStartLoad().ended
    else if (this.#env.clock.monotonicMs() >= this.#refreshAtMs) await this.#joinOrStartLoad().endedOrSlow
    if (this.#keys === undefined) throw new TokenRefused(`the keys cannot be loaded: ${this.#problem}`)
    return this.#keys
  }

  /** Reloads the keys early. Call it for a token that no cached key matches, because the provider may have rotated its keys. */
  async newest(): Promise<KeySet> {
    const nowMs = this.#env.clock.monotonicMs()
    if (nowMs >= this.#lastEarlyReloadAtMs + reloadPauseMs) {
      this.#lastEarlyReloadAtMs = nowMs
      this.#load ??= this.#startLoad()
    }
    await this.#load?.ended
    return this.#keys ?? (await this.current())
  }

  #joinOrStartLoad(): Load {
    return (this.#load ??= this.#startLoad())
  }

  #startLoad(): Load {
    const ended = this.#fetch()
    const endedOrSlow = new Promise<void>(resolve => {
      const cancel = this.#env.timers.after(refreshWaitMs, resolve)
      void ended.then(cancel).then(resolve)
    })
    return { ended, endedOrSlow }
  }

  async #fetch(): Promise<void> {
    const { clock, logger, tokenKeys } = this.#env
    try {
      this.#keys = await tokenKeys.load(this.#url, loadTimeoutMs)
      this.#problem = undefined
      this.#refreshAtMs = clock.monotonicMs() + this.#refreshMs
    } catch (error) {
      const { message } = error as Error
      const effect = this.#keys === undefined ? 'tokens are refused until the keys load' : 'the keys from before stay in use'
      // Only the first of consecutive failures is logged.
      if (this.#problem === undefined) logger.write('warn', 'sign-in.keys-unavailable', { error: message, effect })
      this.#problem = message
      this.#refreshAtMs = clock.monotonicMs() + Math.min(reloadPauseMs, this.#refreshMs)
    }
    this.#load = undefined
  }
}
