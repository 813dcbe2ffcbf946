import type { Handlers } from '../../base/calls/handlers.ts'
import { badInput } from '../../base/failures.ts'

const refused = () => Promise.reject(badInput('masking is not available yet'))

export const maskingCalls = () => ({ 'masking.propose': refused, 'masking.preview': refused }) satisfies Partial<Handlers>
