// A mock learning platform with the SCORM 1.2 API. `record` is the student's saved data.
const SUSPEND_DATA_MAX = 4096;
var record;
// Every score that was saved in this launch.
var scores;
var isDown = false;
var refusals = 0;

function launch(saved) {
  leave();
  record = saved;
  scores = [];
  const values = { ...saved };
  window.API = {
    LMSInitialize: () => "true",
    LMSGetValue: (name) => values[name] ?? "",
    LMSSetValue(name, value) {
      if (value.length > SUSPEND_DATA_MAX) return "false";
      values[name] = value;
      return "true";
    },
    LMSCommit() {
      if (isDown) {
        refusals += 1;
        return "false";
      }
      record = { ...values };
      scores.push(Number(values["cmi.core.score.raw"]));
      return "true";
    },
    LMSFinish() {
      if (record["cmi.core.exit"] !== "suspend") delete record["cmi.suspend_data"];
      delete record["cmi.core.exit"];
      return "true";
    },
  };
  const frame = document.createElement("iframe");
  document.body.append(Object.assign(frame, { src: "scorm.html", width: 1400, height: 800 }));
}

function leave() {
  document.querySelector("iframe")?.remove();
  return record;
}
