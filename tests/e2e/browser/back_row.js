// Finds what the back row cannot read of the present turn.
window.backRowFaults = () => {
  const LABEL_MIN = 20;
  const PROSE_MIN = 28;
  const NODES_MAX = 8;

  const faults = [];
  const { turn, playing } = document.querySelector(".turn-top").dataset;
  // The next press shows the end of the playback, and that picture is the one that stays.
  if (playing === "true") return faults;

  const report = (fault) => faults.push(`turn ${turn}: ${fault}`);
  const sizeOf = (element) => parseFloat(getComputedStyle(element).fontSize);
  const caption = document.querySelector(".projector .says p");
  const slide = document.querySelector(".slide");

  const question = slide?.querySelector(".poll:not(:has(.verdict)) fieldset");
  if (question && question.getBoundingClientRect().bottom > innerHeight) {
    report("the question is cut off");
  }

  const isStageSeen = !slide || slide.dataset.fit === "0";
  if (slide?.matches(".text") && document.querySelector(".turn-top.of-chapter")) {
    const isAboutStage = slide.querySelector(".pointer") || /\bpicture\b/.test(slide.textContent);
    if (isAboutStage && !isStageSeen) report("the text hides the picture that it speaks of");
  }
  if (slide?.matches(".with-picture") && slide.scrollHeight > slide.clientHeight + 1) {
    report("the text below the picture is cut off");
  }
  if (slide?.querySelector(".live-sentence")?.getBoundingClientRect().bottom > innerHeight) {
    report("the sentence below the figure is cut off");
  }

  if (innerWidth === 1280) {
    // A listing may be smaller.
    const prose = slide?.matches(".text:not(:has(pre)), .task") ? slide : caption;
    for (const text of [prose, slide?.querySelector(".text .scroll td")]) {
      if (text?.checkVisibility() && sizeOf(text) < PROSE_MIN) {
        report(`prose of ${sizeOf(text)} px`);
      }
    }

    const picture = isStageSeen ? document.querySelector("#stage") : slide.querySelector(".picture");
    if (picture && picture.querySelectorAll(".node").length <= NODES_MAX) {
      for (const label of picture.querySelectorAll("text")) {
        const { a, b } = label.getScreenCTM();
        const size = Math.round(sizeOf(label) * Math.hypot(a, b));
        if (label.checkVisibility() && label.textContent.trim() && size < LABEL_MIN) {
          report(`the label "${label.textContent}" has ${size} px`);
        }
      }
    }
  }
  return faults;
};
