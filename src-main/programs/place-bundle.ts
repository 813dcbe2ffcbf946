import { createClient } from '../../broker-core/client/connect-cluster.ts'
import { nodeEnv } from '../../broker-core/kafka/env/node/node-env.ts'
import { toFailure } from '../base/failures.ts'
import type { SliceContents } from '../contract/slice-contents.ts'
import type { ClusterHost } from '../local-cluster/cluster-host.ts'
import { localSignIn } from '../local-cluster/security/secured-properties.ts'
import { openBundle } from '../log-files/bundle/open-bundle.ts'
import { placeSlice } from '../workbench/placing/place-slice.ts'
import { registryClient } from '../workbench/registry/client.ts'

/** Refuses a bad bundle before any broker starts. Rejects with one line for the user. */
export const bundleContents = (path: string): Promise<SliceContents> =>
  inOneLine(async () => {
    const bundle = await openBundle(path)
    await bundle.close()
    return bundle.contents
  })

/** For programs that start a cluster from a bundle. Returns what is not as at the source. Rejects with one line for the user. */
export const placeBundle = (path: string, host: ClusterHost, registryUrl: string | undefined): Promise<readonly string[]> =>
  inOneLine(async () => {
    const bundle = await openBundle(path)
    const sasl = localSignIn(host.shape.security)
    const client = createClient({ bootstrap: host.bootstrap, clientId: 'brokerbench', ...(sasl && { sasl }) }, nodeEnv())
    const login = { username: sasl?.username ?? null, password: sasl?.password ?? null }
    const registry = registryUrl === undefined ? undefined : registryClient({ url: registryUrl, ...login })
    try {
      return await placeSlice(bundle, { host, client, registry })
    } finally {
      await Promise.all([client.close(), bundle.close()])
    }
  })

async function inOneLine<T>(work: () => Promise<T>): Promise<T> {
  try {
    return await work()
  } catch (error) {
    const { code, hint, message } = toFailure(error)
    throw code === 'BUG' ? error : new Error(hint === undefined ? message : `${message}. ${hint}`, { cause: error })
  }
}
