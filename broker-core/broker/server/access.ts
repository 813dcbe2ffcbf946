/** The authorization of one principal from one host (SEC-11). Operations and resource types are Kafka's numeric ACL codes. */
export interface Access {
  /**
   * Whether the user may do this operation on this resource. A denial is recorded, unless `isQuiet` is set. That is for filtering a list,
   * where leaving out what the user may not see is not a denied request.
   */
  may(operation: number, resourceType: number, name: string, isQuiet?: boolean): boolean
  /** Whether the user may do this operation on at least one resource of this type (KIP-679). */
  mayWithAny(operation: number, resourceType: number): boolean
  /** KIP-430: the operations that the user may do with this resource, as a bit field. */
  operations(resourceType: number, name: string): number
  /** A positive counter that increases whenever the permissions may have changed, so that callers can cache results. */
  version(): number
}

/**
 * The principal in the envelope of a request that arrived on an internal connection. No client can authenticate as this principal,
 * because its type is not `User`.
 */
export const internalPrincipal = 'Internal:cluster'
