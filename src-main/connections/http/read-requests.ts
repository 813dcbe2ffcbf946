interface Request {
  readonly method?: string
  readonly headers?: Readonly<Record<string, string>>
}

/** Two read-only requests to a schema registry use POST: looking up a schema under `/subjects/NAME`, and testing its compatibility. */
const registryLookups = [/^\/subjects\/[^/?]+(\?|$)/, /^\/compatibility\/subjects\//]

/**
 * Whether a request leaves a schema registry, AWS Glue or Kafka Connect unchanged. Anything that is not listed counts as a write. That
 * includes validating a connector, which runs its code on a worker.
 */
export function isHttpReadRequest(path: string, { method = 'GET', headers }: Request): boolean {
  if (method !== 'POST') return method === 'GET'
  return headers?.['x-amz-target'] === 'AWSGlue.GetSchemaVersion' || registryLookups.some(lookup => lookup.test(path))
}
