// The parts of undici that send a request. Its entry point takes three times as long to load, because it includes `fetch`, WebSockets,
// caches and mocks. Every worker would pay for that when it meets its first schema id.
import type { Dispatcher } from 'undici'
import requestMethods from 'undici/lib/api/index.js'
import BaseDispatcher from 'undici/lib/dispatcher/dispatcher.js'

export { default as buildConnector } from 'undici/lib/core/connect.js'
export { default as Agent } from 'undici/lib/dispatcher/agent.js'
export { default as EnvHttpProxyAgent } from 'undici/lib/dispatcher/env-http-proxy-agent.js'
export { default as ProxyAgent } from 'undici/lib/dispatcher/proxy-agent.js'

// The entry point does the same. This adds `request`, and the `connect` that a proxy agent calls.
Object.assign(BaseDispatcher.prototype, requestMethods)

type RequestOptions = Omit<Dispatcher.RequestOptions, 'origin' | 'path'> & { readonly dispatcher: Dispatcher }

export function request(url: string | URL, { dispatcher, ...options }: RequestOptions): Promise<Dispatcher.ResponseData> {
  const { origin, pathname, search } = new URL(url)
  return dispatcher.request({ ...options, origin, path: `${pathname}${search}` })
}
