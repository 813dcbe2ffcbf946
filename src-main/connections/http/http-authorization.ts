import type { HttpAddress } from './http-address.ts'
import { HttpError } from './http-error.ts'
import { addSystemTrust } from './http-targets.ts'

/** Returns the headers that authenticate a request to a schema registry or Kafka Connect. Throws HttpError if no token can be obtained. */
export async function authorize(address: HttpAddress): Promise<Readonly<Record<string, string>>> {
  const { oauth, username, password, logicalCluster, identityPool } = address
  if (oauth === undefined && username !== null)
    return { authorization: `Basic ${Buffer.from(`${username}:${password ?? ''}`).toString('base64')}` }
  const token = oauth === undefined ? address.token : await obtainToken(oauth, address)
  if (!token) return {}
  return {
    authorization: `Bearer ${token}`,
    // Confluent Cloud needs these two headers along with a token.
    ...(logicalCluster === undefined ? {} : { 'target-sr-cluster': logicalCluster }),
    ...(identityPool === undefined ? {} : { 'confluent-identity-pool-id': identityPool }),
  }
}

/**
 * A token source returns a cached OAuth token, and renews it when necessary. HTTP clients are short-lived, so all those with the same
 * credentials share one source. At the limit, this map is cleared.
 */
const tokenSources = new Map<string, () => Promise<string>>()
const tokenSourcesMax = 100

/** Fails with an HttpError of the kind `outage`, which means that no request to the service can succeed for now. */
async function obtainToken(oauth: NonNullable<HttpAddress['oauth']>, { clientSecret, caPem }: HttpAddress): Promise<string> {
  if (!clientSecret)
    throw new HttpError(
      'outage',
      'its OAuth client secret is missing: enter it in the connection, or as bearer.auth.client.secret',
    )
  const [{ tokenSource }, { tokenFromEndpoint }] = await Promise.all([
    import('../authentication/token-source.ts'),
    import('../authentication/token-endpoint.ts'),
  ])
  // The token code is shared with SASL/OAUTHBEARER, so it takes credentials in that shape.
  const credentials = { ...oauth, mechanism: 'OAUTHBEARER', clientSecret, extensions: {}, command: null, caPem: null } as const
  const requestToken = async () =>
    await tokenFromEndpoint({ ...credentials, caPem: caPem ? await addSystemTrust(caPem) : null }, new URL(oauth.tokenUrl))
  const key = JSON.stringify([credentials, caPem])
  const source = tokenSources.get(key) ?? tokenSource(credentials, requestToken)
  if (tokenSources.size >= tokenSourcesMax) tokenSources.clear()
  tokenSources.set(key, source)
  return await source().catch((error: Error) => {
    throw new HttpError('outage', error.message, { cause: error })
  })
}
