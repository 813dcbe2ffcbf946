interface Difference {
  /** Today's result. */
  readonly now: unknown
  readonly reason: string
}

const newerRelease = (change: string): string => `6bd4add3 ${change}. Its users rely on that, and the changelog lists it.`
const restored = 'The release rejected what 717a54b6 had accepted.'

const appliedAfterAppend = { status: null, error: 'NOT_ENOUGH_REPLICAS_AFTER_APPEND', hits: 1, appended: 1 }
const allJoined: Difference = { now: { byId: 20, byName: 20, originals: 0 }, reason: 'The release lost the joins silently.' }

/**
 * By release and program: the results that differ on purpose. There are only two valid reasons: the recorded result was wrong, or a
 * later release has already published the other one.
 */
export const resultDifferences: Readonly<Record<string, Readonly<Record<string, Difference>>>> = {
  '717a54b6': {
    'problems after a rejected record': {
      now: { error: 'INVALID_RECORD', problems: ['request-rejected'] },
      reason: newerRelease('reports errors that a client received as problems'),
    },
    'browse with two topics': { now: { status: 1, stdout: '' }, reason: 'The release silently ignored the second topic.' },
    'slice --key': { now: [2], reason: newerRelease('matches decoded keys, such as the int32 42') },
    'fault: NOT_ENOUGH_REPLICAS with acks=1': {
      now: { status: null, error: null, hits: 0, appended: 1 },
      reason: 'Kafka returns this error only for acks=all.',
    },
    'fault: NOT_ENOUGH_REPLICAS, applied': { now: appliedAfterAppend, reason: 'Kafka returns this error if it has appended.' },
    'fault: REQUEST_TIMED_OUT': {
      now: { status: null, error: 'REQUEST_TIMED_OUT', hits: 1, appended: 1 },
      reason: 'In Kafka, a Produce request times out only after its records were appended.',
    },
    'scenario --list': { now: 3, reason: newerRelease('prints the guarantee as the second column') },
    'expectations of rolling-restart': {
      now: ['never: lost', 'never: committed-early', 'keys: orders', 'group: billing'],
      reason: newerRelease('also checks for premature commits'),
    },
  },
  '6bd4add3': {
    'browse --newest 0': { now: { status: 0, stdout: '' }, reason: restored },
    'masked copies with rules for each topic': allJoined,
    'masked copies with a key and rules for all topics': allJoined,
    'fault: NOT_ENOUGH_REPLICAS, applied': { now: appliedAfterAppend, reason: restored },
    'fault: INVALID_RECORD, applied, over HTTP': {
      now: { status: 201, error: 'INVALID_RECORD', hits: 1, appended: 1 },
      reason: restored,
    },
    'scenario --check with an applied error': { now: 0, reason: restored },
  },
}
