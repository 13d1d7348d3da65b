//! The dialog for the projector: the QR code, the address and the code of the class.

use hashslot_core::view::counted;
use yew::prelude::*;

use super::state::Entry;
use super::use_class;
use crate::components::sheet::SheetPanel;

#[component]
pub fn InvitationSheet() -> Html {
    let class = use_class();
    let Entry::Teacher(invitation) = &class.state.entry else { return Html::default() };
    let joined = class.state.overview.as_ref().map_or(0, |it| it.roster.len());
    let size = invitation.qr_size;
    html! {
        <SheetPanel id="invitation-sheet" title="Join the class">
            <div class="invitation">
                <svg viewBox={format!("0 0 {size} {size}")} role="img"
                    aria-label="QR code of the address and the code">
                    <path d={invitation.qr_path.clone()} />
                </svg>
                <div>
                    <dl>
                        <dt>{ "Scan the picture, or open" }</dt>
                        <dd class="address">{ &invitation.address }</dd>
                        <dt>{ "and type the code" }</dt>
                        <dd class="code">{ &invitation.code }</dd>
                    </dl>
                    <p role="status">
                        { format!("In the class: {}", counted(joined as u64, "student")) }
                    </p>
                </div>
            </div>
            if invitation.is_loopback {
                <p class="warning">
                    { "Only this computer can join. For other machines, start the class again \
                       with " }<code>{ "--bind 0.0.0.0" }</code>{ "." }
                </p>
            }
        </SheetPanel>
    }
}
