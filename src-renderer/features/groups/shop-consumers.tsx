// The sample shop is the app's built-in demo application. The user can pause its consumers, for example to reset the offsets of their
// group, which is only possible while it has no members.
import { useState } from 'react'
import { bridge, failureOf } from '../../bridge/bridge.ts'
import { useLatest } from '../../bridge/use-stream.ts'
import type { Failure } from '../../../src-main/contract/failure.ts'
import { Button } from '../../widgets/controls/button.tsx'
import { Banner, FailureText } from '../../widgets/display/states.tsx'
import { texts } from './texts.ts'

const idleState = { failure: undefined, isChanging: false }

export interface ShopConsumersSwitch {
  /** True while the shop's consumers are running, and false while they are paused. Undefined if the group is not one of a running shop. */
  readonly isReading: boolean | undefined
  readonly failure: Failure | undefined
  readonly isChanging: boolean
  /** Resumes the consumers if `isReading` is true, and otherwise pauses them. */
  readonly change: (isReading: boolean) => void
}

/** Pauses and resumes the sample shop's consumers, if the group belongs to the shop. */
export function useShopConsumers(connection: string, group: string): ShopConsumersSwitch {
  const { data: shop } = useLatest('sampleShop.watch', { connection })
  const [state, setState] = useState<{ failure: Failure | undefined; isChanging: boolean }>(idleState)
  const change = async (isReading: boolean) => {
    setState({ failure: undefined, isChanging: true })
    try {
      await bridge.call('sampleShop.read', { connection, isReading })
      setState(idleState)
    } catch (error) {
      setState({ failure: failureOf(error), isChanging: false })
    }
  }
  const belongsToShop = shop?.state === 'running' && shop.groups.includes(group)
  return { ...state, isReading: belongsToShop ? shop.isReading : undefined, change: isReading => void change(isReading) }
}

/** The button that pauses or resumes the consumers. */
export const ShopSwitch = ({ shop }: { readonly shop: ShopConsumersSwitch }) => (
  <>
    {shop.failure !== undefined && <FailureText failure={shop.failure} />}
    <Button disabled={shop.isChanging} onClick={() => shop.change(shop.isReading !== true)}>
      {shop.isReading === true ? texts.shop.pause : texts.shop.resume}
    </Button>
  </>
)

/** Explains that the group has no members because the sample shop is paused. */
export function PausedShopBanner(props: { readonly connection: string; readonly group: string }) {
  const shop = useShopConsumers(props.connection, props.group)
  if (shop.isReading !== false) return null
  return (
    <Banner tone="info" actions={<ShopSwitch shop={shop} />}>
      {texts.shop.paused}
    </Banner>
  )
}
