interface Request {
  readonly method?: string
  readonly headers?: Readonly<Record<string, string>>
}

/** A schema registry takes these lookups as POST, because they have a schema in the body. */
const registryLookups = [/^\/subjects\/[^/?]+(\?|$)/, /^\/compatibility\/subjects\//]

/**
 * Whether a request leaves a schema registry, AWS Glue or Kafka Connect unchanged. Anything that is not listed counts as a write. That
 * includes validating a connector, which runs its code on a worker.
 */
export function isReadRequest(path: string, { method = 'GET', headers }: Request): boolean {
  if (method !== 'POST') return method === 'GET'
  return headers?.['x-amz-target'] === 'AWSGlue.GetSchemaVersion' || registryLookups.some(lookup => lookup.test(path))
}
