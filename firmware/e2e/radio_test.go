//go:build firmware

package e2e

import (
	"context"
	"encoding/base64"
	"fmt"
	"iter"
	"net"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	bt "github.com/chromedp/cdproto/bluetoothemulation"
	"github.com/chromedp/cdproto/cdp"
	"github.com/chromedp/cdproto/deviceaccess"
	"github.com/chromedp/cdproto/page"
	"github.com/chromedp/chromedp"
)

const (
	// mtu is the size of a write or notification that every link has room for.
	mtu = 23 - 3
	// largeWrite is the size of a write that a board with pictures must accept.
	largeWrite = 244
	// These are error codes of the Bluetooth Core Specification.
	connectionTimeout, unlikelyError = 0x08, 0x0E
	// clientConfiguration is the descriptor that a characteristic with notifications must have.
	clientConfiguration = "00002902-0000-1000-8000-00805f9b34fb"
)

// notificationShim adds notifications, which BluetoothEmulation lacks. The subscription itself is Chromium's.
const notificationShim = `if (window.BluetoothRemoteGATTCharacteristic) {
	const { prototype } = BluetoothRemoteGATTCharacteristic, { startNotifications } = prototype, subscribed = {};
	prototype.startNotifications = function () {
		subscribed[this.service.device.name] = this;
		return startNotifications.call(this);
	};
	window.notifyFromPin = (name, bytes) => {
		if (!subscribed[name]?.service.device.gatt.connected) return;
		Object.defineProperty(subscribed[name], "value", { value: new DataView(Uint8Array.fromBase64(bytes).buffer), configurable: true });
		subscribed[name].dispatchEvent(new Event("characteristicvaluechanged", { bubbles: true }));
	};
}`

// radio connects Chromium's emulated Bluetooth adapter to the sockets of running pins.
type radio struct {
	t                       *testing.T
	ctx                     context.Context //nolint:containedctx // it is the window
	service, toPin, fromPin string

	mu     sync.Mutex // held while an operation is answered
	pins   []*peripheral
	choice *peripheral // what the person picks in the chooser; nil cancels it
}

// peripheral is a pin as a Bluetooth device.
type peripheral struct {
	radio           *radio
	address, socket string

	away, hasService bool
	conn             net.Conn // opened when the page subscribes to notifications
	written          int      // bytes from the page
	leaveAfter       int      // if not 0, the pin goes out of range once written reaches it
}

// startRadio gives the window's browser an adapter. Call it before the page loads.
func startRadio(ctx context.Context, t *testing.T) *radio {
	t.Helper()
	document, err := os.ReadFile("../../docs/reference/phone-link.md")
	if err != nil {
		t.Fatal(err)
	}
	uuids := regexp.MustCompile(`[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}`).FindAllString(string(document), -1)
	if len(uuids) != 3 {
		t.Fatalf("docs/reference/phone-link.md has %d UUIDs, want the service and its two characteristics", len(uuids))
	}
	r := &radio{t: t, ctx: ctx, service: uuids[0], toPin: uuids[1], fromPin: uuids[2]}
	if _, err := chromedp.Call(ctx, page.AddScriptToEvaluateOnNewDocument, page.AddScriptToEvaluateOnNewDocumentParams{Source: notificationShim}); err != nil {
		t.Fatal(err)
	}
	if _, err := chromedp.Call(ctx, deviceaccess.Enable, cdp.Empty{}); err != nil {
		t.Fatal(err)
	}
	r.reset()
	var answering sync.WaitGroup
	t.Cleanup(answering.Wait)
	answering.Go(answer(r, chromedp.Events(ctx, deviceaccess.DeviceRequestPrompted), r.onChooser))
	answering.Go(answer(r, chromedp.BrowserEvents(ctx, bt.GattOperationReceived), r.onGATT))
	answering.Go(answer(r, chromedp.BrowserEvents(ctx, bt.CharacteristicOperationReceived), r.onCharacteristic))
	return r
}

// reset creates a new adapter. Call it after a reload, because Chromium destroys the adapter with the page that used it.
func (r *radio) reset() {
	r.mu.Lock()
	defer r.mu.Unlock()
	emulate(r, bt.Disable, cdp.Empty{})
	emulate(r, bt.Enable, bt.EnableParams{State: bt.CentralStatePoweredOn, LeSupported: true})
	for _, p := range r.pins {
		p.hangUp()
		p.hasService = false
		p.list()
	}
}

// answer returns a function that handles events until the window closes.
func answer[E any](r *radio, events iter.Seq2[E, error], handle func(E)) func() {
	return func() {
		for event, err := range events {
			if err != nil {
				return
			}
			r.mu.Lock()
			handle(event)
			r.mu.Unlock()
		}
	}
}

// emulate runs a command of BluetoothEmulation. It only logs an error, because a disconnection can overtake any response.
func emulate[P, R any](r *radio, command cdp.Command[P, R], params P) R {
	result, err := chromedp.CallBrowser(r.ctx, command, params)
	if err != nil && r.ctx.Err() == nil {
		r.t.Logf("%s: %v", command.Method, err)
	}
	return result
}

// add brings a pin into range, and makes it the choice in the chooser.
func (r *radio) add(socket string) *peripheral {
	r.mu.Lock()
	defer r.mu.Unlock()
	p := &peripheral{radio: r, address: fmt.Sprintf("09:09:09:09:09:%02d", len(r.pins)), socket: socket}
	r.pins, r.choice = append(r.pins, p), p
	p.list()
	return p
}

func (r *radio) choose(p *peripheral) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.choice = p
}

func (r *radio) setAdapter(state bt.CentralState) {
	emulate(r, bt.SetSimulatedCentralState, bt.SetSimulatedCentralStateParams{State: state})
}

// pinOf finds a pin by its address or the id of one of its attributes, which starts with the address.
func (r *radio) pinOf(id string) *peripheral {
	return r.pins[slices.IndexFunc(r.pins, func(p *peripheral) bool { return strings.HasPrefix(id, p.address) })]
}

// onChooser is called when the chooser opens, and whenever its list changes. A stale prompt makes the commands fail, which is harmless.
func (r *radio) onChooser(e deviceaccess.EventDeviceRequestPrompted) {
	if r.choice == nil {
		_, _ = chromedp.Call(r.ctx, deviceaccess.CancelPrompt, deviceaccess.CancelPromptParams{ID: e.ID})
		return
	}
	if i := slices.IndexFunc(e.Devices, func(d *deviceaccess.PromptDevice) bool { return string(d.ID) == r.choice.address }); i >= 0 {
		_, _ = chromedp.Call(r.ctx, deviceaccess.SelectPrompt, deviceaccess.SelectPromptParams{ID: e.ID, DeviceID: e.Devices[i].ID})
	}
}

func (r *radio) onGATT(e bt.EventGattOperationReceived) {
	response := bt.SimulateGATTOperationResponseParams{Address: e.Address, Type: e.Type}
	if p := r.pinOf(e.Address); p.away {
		response.Code = connectionTimeout
	} else if !p.hasService {
		p.addService()
	}
	emulate(r, bt.SimulateGATTOperationResponse, response)
}

func (r *radio) onCharacteristic(e bt.EventCharacteristicOperationReceived) {
	var err error
	switch p := r.pinOf(e.CharacteristicID); e.Type {
	case bt.CharacteristicOperationTypeSubscribeToNotifications:
		err = p.dial()
	case bt.CharacteristicOperationTypeUnsubscribeFromNotifications:
		p.hangUp()
	default:
		if len(e.Data) > largeWrite || e.WriteType != bt.CharacteristicWriteTypeWriteWithResponse {
			r.t.Errorf("got %s of %d bytes (%s), want a write with response of at most %d", e.Type, len(e.Data), e.WriteType, largeWrite)
		}
		if err = net.ErrClosed; p.conn != nil {
			_, err = p.conn.Write(e.Data)
		}
		p.written += len(e.Data)
		if p.leaveAfter > 0 && p.written >= p.leaveAfter {
			p.leaveAfter, p.away = 0, true
			defer p.disconnect()
		}
	}
	response := bt.SimulateCharacteristicOperationResponseParams{CharacteristicID: e.CharacteristicID, Type: e.Type}
	if err != nil {
		response.Code = unlikelyError
	}
	emulate(r, bt.SimulateCharacteristicOperationResponse, response)
}

// list makes the pin appear in the chooser.
func (p *peripheral) list() {
	emulate(p.radio, bt.SimulatePreconnectedPeripheral, bt.SimulatePreconnectedPeripheralParams{
		Address: p.address, Name: p.address, ManufacturerData: []*bt.ManufacturerData{}, KnownServiceUUIDs: []string{p.radio.service},
	})
}

func (p *peripheral) addService() {
	r := p.radio
	service := emulate(r, bt.AddService, bt.AddServiceParams{Address: p.address, ServiceUUID: r.service}).ServiceID
	add := func(uuid string, properties bt.CharacteristicProperties) string {
		return emulate(r, bt.AddCharacteristic, bt.AddCharacteristicParams{ServiceID: service, CharacteristicUUID: uuid, Properties: &properties}).CharacteristicID
	}
	add(r.toPin, bt.CharacteristicProperties{Write: true})
	emulate(r, bt.AddDescriptor, bt.AddDescriptorParams{CharacteristicID: add(r.fromPin, bt.CharacteristicProperties{Notify: true}), DescriptorUUID: clientConfiguration})
	p.hasService = true
}

// dial opens the pin's socket, and passes its output to the page as notifications.
func (p *peripheral) dial() error {
	p.hangUp()
	r := p.radio
	conn, err := (&net.Dialer{}).DialContext(r.ctx, "unix", p.socket)
	if err != nil {
		return err
	}
	p.conn = conn
	go func() {
		for piece := make([]byte, mtu); ; {
			n, err := conn.Read(piece)
			if err != nil {
				break
			}
			notify := fmt.Sprintf(`notifyFromPin(%q, %q)`, p.address, base64.StdEncoding.EncodeToString(piece[:n]))
			_, _ = chromedp.Run(r.ctx, chromedp.Evaluate[any](notify)) // the page may be reloading
		}
		r.mu.Lock()
		defer r.mu.Unlock()
		if p.conn == conn { // the pin has stopped
			p.disconnect()
		}
	}()
	return nil
}

func (p *peripheral) hangUp() {
	if p.conn != nil {
		_ = p.conn.Close()
		p.conn = nil
	}
}

// disconnect ends the link from the pin's side. Chromium then forgets the pin's service.
func (p *peripheral) disconnect() {
	p.hangUp()
	p.hasService = false
	emulate(p.radio, bt.SimulateGATTDisconnection, bt.SimulateGATTDisconnectionParams{Address: p.address})
	p.list()
}

// takeAway moves the pin out of range, or back.
func (p *peripheral) takeAway(away bool) {
	p.radio.mu.Lock()
	defer p.radio.mu.Unlock()
	if p.away = away; away {
		p.disconnect()
	}
}

// leaveAt moves the pin out of range once the page has written this many bytes in all.
func (p *peripheral) leaveAt(written int) {
	p.radio.mu.Lock()
	defer p.radio.mu.Unlock()
	p.leaveAfter = written
}

func (p *peripheral) bytesWritten() int {
	p.radio.mu.Lock()
	defer p.radio.mu.Unlock()
	return p.written
}
