import type { Handlers } from '../../base/calls/handlers.ts'
import { refused } from '../../base/failures.ts'

type SliceHandlers = Pick<Handlers, 'slices.preview' | 'slices.take' | 'slices.inspect' | 'slices.open'>

export function sliceHandlers(): SliceHandlers {
  const notYet = () => {
    throw refused('slices cannot be taken yet')
  }
  return { 'slices.preview': notYet, 'slices.take': notYet, 'slices.inspect': notYet, 'slices.open': notYet }
}
